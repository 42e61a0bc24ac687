import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { execa } from 'execa'
import { describeTotals, readResults } from './test-results.ts'

export interface QuietRun {
  /** The lines with which tests have reported a missing program. */
  readonly skips: readonly string[]
  /** The output of each failed task, or all output if nx has failed without naming a task. Empty after a success. */
  readonly failures: readonly string[]
}

/** Runs a target of the workspace, and only prints a line for each package whose tests have ended. */
export const runQuietly = async (target: string): Promise<QuietRun> => {
  const folders = findProjectFolders()
  const nx = execa('nx', ['run', `workspace:${target}`, '--output-style=static'], {
    all: true,
    reject: false,
    stdin: 'ignore',
  })
  let section: string[] = []
  const sections = new Map([['', section]])
  for await (const colored of nx.iterable({ from: 'all' })) {
    const line = stripVTControlCharacters(colored).replace(githubGroup, '')
    // nx prints the heading and the output of a task when the task has ended.
    const heading = /^> nx run (\S+)/.exec(line)?.[1] ?? /^ ?NX +Running target .* failed/.exec(line)?.[0]
    if (heading === undefined) {
      section.push(line)
      continue
    }
    section = []
    sections.set(heading, section)
    const folder = folders.get(heading.replace(/:test$/, ''))
    if (folder !== undefined) printPackage(folder)
  }

  const { failed, all = '', shortMessage } = await nx
  const output = stripVTControlCharacters(all)
  const skips = [...new Set(output.match(/^SKIPPED .*/gm))]
  if (!failed) return { skips, failures: [] }
  const failedTasks = output.split('Failed tasks:')[1]?.match(/(?<=^- )\S+/gm) ?? []
  if (failedTasks.length === 0) return { skips, failures: [output || String(shortMessage)] }
  return { skips, failures: failedTasks.map((task) => describeFailure(task, sections.get(task) ?? [output])) }
}

const githubGroup = /^::(group::[^>]*|endgroup::)/

/** By the names that nx uses. */
const findProjectFolders = (): ReadonlyMap<string, string> => {
  const cwd = join(import.meta.dirname, '..')
  const folders = new Map<string, string>()
  for (const file of globSync('{packages/*,plugins/*,e2e,tools}/{package,project}.json', { cwd })) {
    const { name } = JSON.parse(readFileSync(join(cwd, file), 'utf8')) as { readonly name: string }
    folders.set(name, dirname(file))
  }
  return folders
}

const printPackage = (folder: string): void => {
  const results = readResults().filter(({ project }) => project === folder)
  const hasPassed = results.length > 0 && results.every(({ failures }) => failures.length === 0)
  console.log(`${hasPassed ? '✓' : '✗'} ${folder.padEnd(24)}${describeTotals(results)}`)
}

/** vitest lists all files, and then the failures below a rule. Other programs only print their errors. */
const describeFailure = (task: string, lines: readonly string[]): string => {
  const rule = lines.findIndex((line) => line.startsWith('⎯'))
  return `✗ ${task}\n\n${lines.slice(Math.max(rule, 0)).join('\n').trim()}`
}
