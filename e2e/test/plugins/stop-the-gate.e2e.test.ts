// @module-tag commands
/** Tries from which severity each kind of rule stops each command. */
import { mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'

const columns = [
  ['check', undefined],
  ['gate', undefined],
  ['check audit', false],
  ['gate pre-deploy', undefined],
  ['gate pre-deploy', true],
  ['gate pre-deploy', false],
] as const

it.each([
  ['nodesConfiguration', ['high', 'high', 'medium', 'high', 'high', null]],
  ['services', ['high', 'high', 'medium', 'high', null, null]],
  ['step', [null, 'medium', null, 'medium', 'medium', null]],
  ['cachedPartitionTable', ['high', 'high', 'medium', 'high', 'high', null]],
])('a rule that reads facts.%s stops the commands from %j', async (fact, severities) => {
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
  for (const [column, [command, enforced]] of columns.entries()) {
    const severity = severities[column] ?? undefined
    const label = `${command} with ${enforced}`
    if (severity === undefined) {
      expect(await exitCodeOf(command, 'critical', enforced), label).toBe(0)
      continue
    }
    expect(await exitCodeOf(command, severity, enforced), label).toBe(1)
    expect(await exitCodeOf(command, severity === 'high' ? 'medium' : 'low', enforced), label).toBe(0)
  }
})
