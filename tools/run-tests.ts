/**
 * `node tools/run-tests.ts [TARGET…]` runs targets of the workspace in order, by default the long ones. It then prints the skipped tests, the
 * failures with the commands that repeat them, and the totals. `quick` alone only has a line for each package before that. Other targets
 * have all output, and the slow files.
 */
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { execa } from 'execa'
import { runQuietly } from './quiet-run.ts'
import { describeTotals, readResults, type Result, resultsFolder } from './test-results.ts'

/** Real clusters need the processor when they ask for it, so they run after the rest. */
const longTargets = ['style', 'long', 'one-node', 'clusters']
const named = process.argv.slice(2)

rmSync(resultsFolder, { recursive: true, force: true })
const hasPassed =
  named.join() === 'quick' ? await runQuick() : await runLong(named.length > 0 ? named : longTargets)
const results = readResults()
if (results.length > 0)
  console.log(
    `\n${hasPassed ? '✓ Passed' : '✗ Failed'}: ${describeTotals(results)}, ${process.uptime().toFixed(0)} s`,
  )
process.exitCode = hasPassed ? 0 : 1

async function runQuick(): Promise<boolean> {
  console.log('Checking the types and the reference, and testing each package …')
  const { skips, failures } = await runQuietly('quick')
  const files = readResults()
  printNotes(files, skips)
  for (const failure of failures) console.log(`\n${failure}`)
  for (const result of files) printHowToRepeat(result)
  return failures.length === 0
}

async function runLong(targets: readonly string[]): Promise<boolean> {
  let hasFailed = false
  for (const target of targets) {
    const style = ['quick', 'style', 'long'].includes(target) ? 'static' : 'stream'
    const args = ['run', `workspace:${target}`, `--output-style=${style}`]
    if ((await execa('nx', args, { stdio: 'inherit', reject: false })).failed) hasFailed = true
    if (hasFailed && target === 'style') break
  }
  const files = readResults()
  for (const { file, ms } of files.filter((result) => result.ms >= 20_000))
    console.log(`${(ms / 1_000).toFixed(1).padStart(7)} s  ${file}`)
  printNotes(files, [])
  for (const result of files) {
    for (const failure of result.failures)
      console.log(`\n✗ ${result.file}: ${stripVTControlCharacters(failure)}`)
    printHowToRepeat(result)
  }
  return !hasFailed
}

function printNotes(files: readonly Result[], others: readonly string[]): void {
  const lines = [...others]
  for (const { file, notes = [], skips = [] } of files) {
    for (const reason of new Set(skips)) lines.push(`Skipped in ${file}: ${reason}`)
    for (const note of notes) lines.push(`${file}: ${note}`)
  }
  if (lines.length > 0) console.log(`\n${lines.join('\n')}`)
}

function printHowToRepeat({ file, command, failures }: Result): void {
  if (failures.length === 0) return
  console.log(`\n  To repeat it: ${command}`)
  if (existsSync(join(resultsFolder, '../evidence', file)))
    console.log(`  Server logs and snapshots: .vitest/evidence/${file}`)
}
