/**
 * `node tools/run-tests.ts [TARGET…]` runs targets of the workspace in order, by default the long ones. It prints the slow test files, the
 * failures with the commands that repeat them, and the totals.
 */
import { existsSync, globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'

/** What `vitest.base.ts` stores for each test file. */
interface Result {
  readonly file: string
  /** The command that runs only this file. */
  readonly command: string
  readonly ms: number
  readonly states: readonly string[]
  readonly failures: readonly string[]
  /** The annotations of its tests. */
  readonly notes?: readonly string[]
}

const folder = join(import.meta.dirname, '../.vitest/results')
rmSync(folder, { recursive: true, force: true })

/** Real clusters need the processor when they ask for it, so they run after the rest. */
const onServers = ['one-node', 'clusters']
const named = process.argv.slice(2)

let hasFailed = false
for (const target of named.length > 0 ? named : ['style', 'long', ...onServers]) {
  const args = [
    'run',
    `workspace:${target}`,
    `--output-style=${['quick', 'style', 'long'].includes(target) ? 'static' : 'stream'}`,
  ]
  if ((await execa('nx', args, { stdio: 'inherit', reject: false })).failed) hasFailed = true
  if (hasFailed && target === 'style') break
}

const results = globSync('**/*.json', { cwd: folder })
  .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Result)
  .toSorted((a, b) => b.ms - a.ms)
for (const { file, ms } of results.filter((result) => result.ms >= 20_000))
  console.log(`${(ms / 1_000).toFixed(1).padStart(7)} s  ${file}`)
for (const { file, notes = [] } of results) for (const note of notes) console.log(`\n${file}: ${note}`)
for (const { file, command, failures } of results.filter((result) => result.failures.length > 0)) {
  for (const failure of failures) console.log(`\n✗ ${file}: ${failure}`)
  console.log(`\n  To repeat it: ${command}`)
  if (existsSync(join(folder, '../evidence', file)))
    console.log(`  Server logs and snapshots: .vitest/evidence/${file}`)
}

const states = results.flatMap((result) => result.states)
const counts = ['passed', 'failed', 'skipped'].map(
  (wanted) => `${states.filter((state) => state === wanted).length} ${wanted}`,
)
const verdict = hasFailed ? '✗ Failed' : '✓ Passed'
if (results.length > 0)
  console.log(
    `\n${verdict}: ${states.length} tests in ${results.length} files (${counts.join(', ')}), ${process.uptime().toFixed(0)} s`,
  )
process.exitCode = hasFailed ? 1 : 0
