/** Tries each cell of the table of exceptions in the reference of custom checks. */
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'
import { pageFile } from '../../src/tutorial.ts'

const page = await readFile(pageFile('reference/custom-checks.md'), 'utf8')

const columns = [
  ['check', undefined],
  ['gate', undefined],
  ['check audit', false],
  ['gate pre-deploy', undefined],
  ['gate pre-deploy', true],
  ['gate pre-deploy', false],
] as const

it.each([
  ['nodesConfiguration', 'nodes, '],
  ['services', 'services, '],
  ['step', '`facts.step`'],
  ['cachedPartitionTable', 'expensive '],
])('a rule that reads facts.%s stops the commands of its row', async (fact, title) => {
  await using cluster = await simulate({ services: {} })
  const cwd = await mkdtemp(fixture('rule-'))
  await writeFile(
    join(cwd, 'rules.mjs'),
    `import { defineCheck, definePlugin, facts } from 'restate-preflight'
    export default definePlugin('acme', [defineCheck({
      id: 'acme/rule', should: 'the rule holds', settleMs: 0, facts: { value: facts.${fact} },
      run({ facts, report }) { if (facts.value) report('The rule is broken') },
    })])`,
  )
  const exitCodeOf = async (command: string, severity: string, enforceCustomChecks: boolean | undefined) => {
    const config = {
      plugins: ['./rules.mjs'],
      enforceCustomChecks,
      checks: { 'acme/rule': severity },
    }
    await writeFile(join(cwd, 'restate-preflight.config.json'), JSON.stringify(config))
    return (await preflight([...command.split(' '), '-s', cluster.node('n1').address], { cwd })).exitCode
  }
  const row = page.split('\n').find((line) => line.startsWith(`| ${title}`)) ?? expect.unreachable()
  const cells = row.split('|').slice(2)
  for (const [column, [command, enforced]] of columns.entries()) {
    const severity = /`(\w+)`/.exec(cells[column] ?? '')?.[1]
    const label = `${command} with ${enforced}`
    if (severity === undefined) {
      expect(await exitCodeOf(command, 'critical', enforced), label).toBe(0)
      continue
    }
    expect(await exitCodeOf(command, severity, enforced), label).toBe(1)
    expect(await exitCodeOf(command, severity === 'high' ? 'medium' : 'low', enforced), label).toBe(0)
  }
})
