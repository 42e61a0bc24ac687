import { copyFile, mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { basename, delimiter, dirname, join } from 'node:path'
import { type LocalCluster, restateBinary, restatectlBinary } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { expect, inject } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { blockOf } from '../../src/guides.ts'
import { binary, fixture, isRecording, type Outcome } from '../../src/preflight.ts'

/** Follows a guide in a folder that only has the tarball. The addresses 10.0.0.N of the guide stand for the nodes of a real cluster. */
export interface Reader {
  readonly folder: string
  /** The variables of all commands. */
  readonly env: Record<string, string>
  /** The code block that contains this text. */
  block(text: string): Promise<string>
  /** Saves the block that begins with the name of this file, from this guide or another one. */
  copy(file: string, from?: string): Promise<void>
  run(script: string): Promise<Pick<Outcome, 'stdout'> & { readonly exitCode?: number }> & { kill(): boolean }
  /** Runs the command of a screen, and returns its output. Its result must be the recorded one. */
  see(screen: string, page?: string): Promise<string>
}

export const openGuide = async (guide: string, cluster: LocalCluster): Promise<Reader> => {
  const folder = await mkdtemp(fixture('guide-'))
  await copyFile(inject('tarball'), join(folder, basename(inject('tarball'))))
  const addresses = cluster.addresses.map((real, index) => ({
    real,
    shown: `http://10.0.0.${index + 1}:5122`,
  }))
  const toReal = (text: string): string =>
    addresses.reduce((all, { real, shown }) => all.replaceAll(shown, real), text)
  const toShown = (text: string): string =>
    addresses.reduce((all, { real, shown }) => all.replaceAll(real, shown), text)
  const env = {
    PATH: [...[binary(), restateBinary(), restatectlBinary()].map(dirname), process.env['PATH']].join(
      delimiter,
    ),
    XDG_STATE_HOME: join(folder, 'state'),
    COLUMNS: '100',
    npm_config_prefix: join(folder, 'global'),
    npm_config_offline: 'true',
  }
  const block: Reader['block'] = async (text) => toReal(await blockOf(guide, text))
  const run: Reader['run'] = (script) =>
    execa('sh', ['-ec', `exec 2>&1\n${toReal(script)}`], {
      cwd: folder,
      env: { ...env, FORCE_COLOR: undefined },
      reject: false,
      timeout: 300_000,
    })
  /** With `npm run record`, saves a screen for the guides. */
  const record = async (screen: string, command: string, output: string): Promise<void> => {
    if (!isRecording) return
    await mkdir(screens, { recursive: true })
    await writeFile(join(screens, `${screen}.txt`), `── ${command} ─\n${toShown(output)}\n`)
  }
  return {
    folder,
    env,
    block,
    run,
    copy: async (file, from = guide) =>
      writeFile(join(folder, file), toReal(await blockOf(from, ` ${file}\n`))),
    see: async (screen, page = `docs/how-to/${guide}.md`) => {
      const text = await readFile(join(repository, page), 'utf8')
      const command =
        new RegExp(`<!-- screen: ${screen} (.+) -->`, 'u').exec(text)?.[1] ?? expect.unreachable()
      const { stdout } = await run(`restate-preflight ${command}`)
      await record(screen, command, stdout)
      expect(resultIn(stdout), stdout).toBe(resultIn(await readFile(join(screens, `${screen}.txt`), 'utf8')))
      return stdout
    },
  }
}

const screens = join(repository, 'e2e/recorded/screens')

/** Counts and times differ between runs, and a cluster can have a low finding for a moment. */
const resultIn = (screen: string): string | undefined =>
  /^(?:Passed|Failed: grade \w|Inconclusive)/mu.exec(screen)?.[0]
