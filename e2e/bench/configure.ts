/**
 * Measures `can-i configure` with files of 100 settings, and counts how often it runs the server.
 * `npm run bench -- configure`.
 */
import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultVersion, serverBinary } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { buildsToCompare, measureInTurn } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'

const builds = await buildsToCompare()
const server = serverBinary(defaultVersion)

await using cleanup = new AsyncDisposableStack()
const folder = cleanup.adopt(await mkdtemp(join(tmpdir(), 'preflight-configure-')), (path) =>
  rm(path, { recursive: true }),
)
const [file, counter, runs] = [join(folder, 'restate.toml'), join(folder, 'server'), join(folder, 'runs')]
await writeFile(counter, `#!/bin/sh\necho >> '${runs}'\nexec '${server}' "$@"\n`, { mode: 0o755 })

/** Every second duration, size, number and switch of the server's defaults, as `table.key = value`. */
const { stdout: dump } = await execa(server, ['--dump-config'], { extendEnv: false, cwd: folder })
const lines = dump
  .split(/^(?=\[)/m)
  .flatMap((section) => {
    const table = /^\[(.+)\]/.exec(section)?.[1]
    const pairs = section.match(/^[\w-]+ = (?:"?\d.*|true|false)$/gm) ?? []
    return pairs.map((pair) => (table === undefined ? pair : `${table}.${pair}`))
  })
  .filter((_, index) => index % 2 === 0)
  .slice(0, 100)
assert.equal(lines.length, 100)

const cases: readonly (readonly [title: string, mistakes: number, change: (line: string) => string])[] = [
  ['all correct', 0, (line) => line],
  ['10 misspelled', 10, (line) => line.replace(' = ', 'x = ')],
  ['100 in a wrong table', 100, (line) => `server.${line}`],
  ['1 refused', 1, (line) => line.replace(/ = .*/, ' = "soon"')],
  ['10 refused', 10, (line) => line.replace(/ = .*/, ' = "soon"')],
]

for (const [title, mistakes, change] of cases) {
  await writeFile(
    file,
    lines
      .map((line, index) => (mistakes > 0 && index % (100 / mistakes) === 0 ? change(line) : line))
      .join('\n'),
  )
  const { seconds, starts } = await measureInTurn(builds, 3, async (build) => {
    await writeFile(runs, '')
    const args = ['can-i', 'configure', file, '--server', counter, '-o', 'json']
    const { stdout, durationMs } = await runCli(args, { build, cwd: folder })
    assert.equal((JSON.parse(stdout) as { readonly blockers: readonly unknown[] }).blockers.length, mistakes)
    return { seconds: durationMs / 1_000, starts: (await readFile(runs)).length }
  })
  printFigures({ figure: `${title}, seconds for ${starts.value} runs of the server`, ...seconds, goal: 10 })
}
