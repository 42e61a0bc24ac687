/** Tries each cell of the table "Does my rule stop the gate?", and each setting that it names. */
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'
import { pageFile } from '../../src/tutorial.ts'

const page = await readFile(pageFile('how-to/write-a-check.md'), 'utf8')

it.each([
  ['nodesConfiguration', 'nodes, '],
  ['services', 'services, '],
  ['step', '[`facts.step`]'],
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
  const exitCodeOf = async (command: string, severity: string, settings: readonly string[]) => {
    const config = {
      plugins: ['./rules.mjs'],
      enforceCustomChecks: settings.includes('enforceCustomChecks'),
      checks: { 'acme/rule': { severity, ...(settings.includes('required') && { required: true }) } },
    }
    await writeFile(join(cwd, 'restate-preflight.config.json'), JSON.stringify(config))
    return (await preflight([...command.split(' '), '-s', cluster.node('n1').address], { cwd })).exitCode
  }
  const row = page.split('\n').find((line) => line.startsWith(`| ${title}`)) ?? expect.unreachable()
  const cells = row.split('|').slice(2)
  for (const [column, command] of ['check', 'check audit', 'gate pre-deploy'].entries()) {
    const [severity, ...settings] = cells[column]?.match(/(?<=`)\w+(?=`)/g) ?? []
    if (severity === undefined) {
      expect(await exitCodeOf(command, 'critical', ['enforceCustomChecks']), command).toBe(0)
      continue
    }
    expect(await exitCodeOf(command, severity, settings), command).toBe(1)
    expect(await exitCodeOf(command, severity === 'high' ? 'medium' : 'low', settings), command).toBe(0)
    for (const [index, name] of settings.entries())
      expect(await exitCodeOf(command, severity, settings.toSpliced(index, 1)), `without ${name}`).toBe(0)
  }
})
