// @module-tag one-node
/** Follows two pages with only the package file and one real server. With PREFLIGHT_RECORD=1, it saves their output in the pages. */
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { skippedFor, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { describe, expect, inject, it, onTestFinished } from 'vitest'
import { apartFromPace, binary, isRecording } from '../../src/preflight.ts'
import { followPage, pageFile, startServer } from '../../src/tutorial.ts'

/** Only a recording runs the checks that depend on the speed of the machine, so the counts of passed checks and a printed `--skip` differ. */
const comparable = (text: string): string =>
  text
    .replaceAll(/[\d.]+(?:ms| passed)\b/g, 'N')
    .replace(`--skip ${apartFromPace.at(-1)},`, '--skip ')
    .replace(/for\s+that\s+release\s+only/, 'for that release only')

const follow = async (name: string, before?: readonly string[], after?: readonly string[]) => {
  const folder = await mkdtemp(join(tmpdir(), 'tutorial-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  await copyFile(inject('tarball'), join(folder, basename(inject('tarball'))))
  const page = await readFile(pageFile(name), 'utf8')
  const followed = await followPage(page, folder, before, after)
  if (isRecording) await writeFile(pageFile(name), followed)
  else expect(comparable(followed)).toBe(comparable(page))
  return { folder, followed, results: followed.match(/^(?:Passed|Failed|Inconclusive|Deployed)\b/gm) }
}

// Skipped only without a network namespace, and never with CI=true.
describe.skipIf(skippedFor(whyNoOwnNetwork()))('on the default ports', () => {
  it('get-started.md shows the actual output', async () => {
    const { results } = await follow('tutorial/get-started.md')
    expect(results).toEqual(['Passed', 'Passed', 'Passed', 'Deployed', 'Failed'])
  })

  it('a custom check passes its test and the compiler, and its fix survives a registration', async () => {
    const { folder, followed, results } = await follow(
      'how-to/write-a-check.md',
      [startServer, `'${binary()}' wait --for serving`],
      ['curl -sS -X POST localhost:8080/Payments/charge > call.txt'],
    )
    expect(followed).toContain(await readFile(pageFile('examples/private-payments.ts'), 'utf8'))
    expect(followed).toContain('✔ finds public payments')
    expect(comparable(followed)).toContain('To deploy the fix, add `--skip acme/payments-private`')
    expect(results).toEqual(['Failed'])
    expect(await readFile(join(folder, 'call.txt'), 'utf8')).toContain('not public')

    const compiler = createRequire(import.meta.url).resolve('typescript/bin/tsc')
    const tsc = (...args: readonly string[]) =>
      execa(process.execPath, [compiler, ...args], { cwd: folder, reject: false })
    await tsc(...(/`npx tsc (--init.*?)`/.exec(followed)?.[1]?.split(' ') ?? []))
    expect(await tsc()).toMatchObject({ exitCode: 0, stdout: '' })
  })
})
