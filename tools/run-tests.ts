/** `node tools/run-tests.ts TARGET…` runs these targets of the workspace in order, and prints the slowest test files, the failures and the totals. */
import { globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'

/** What `vitest.base.ts` stores for each test file. */
interface Result {
  readonly file: string
  readonly ms: number
  readonly states: readonly string[]
  readonly failures: readonly string[]
}

const folder = join(import.meta.dirname, '../.vitest/results')
rmSync(folder, { recursive: true, force: true })

let hasFailed = false
for (const target of process.argv.slice(2)) {
  const args = ['run', `workspace:${target}`, '--output-style=static']
  if ((await execa('nx', args, { stdio: 'inherit', reject: false })).failed) hasFailed = true
}

const results = globSync('**/*.json', { cwd: folder })
  .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Result)
  .toSorted((a, b) => b.ms - a.ms)
for (const { file, ms } of results.slice(0, 10))
  console.log(`${(ms / 1_000).toFixed(1).padStart(7)} s  ${file}`)
for (const { file, failures } of results)
  for (const failure of failures) console.log(`\n✗ ${file}: ${failure}`)

const states = results.flatMap((result) => result.states)
const counts = ['passed', 'failed', 'skipped'].map(
  (wanted) => `${states.filter((state) => state === wanted).length} ${wanted}`,
)
const verdict = hasFailed ? '✗ Failed' : '✓ Passed'
console.log(
  `\n${verdict}: ${states.length} tests in ${results.length} files (${counts.join(', ')}), ${process.uptime().toFixed(0)} s`,
)
process.exitCode = hasFailed ? 1 : 0
