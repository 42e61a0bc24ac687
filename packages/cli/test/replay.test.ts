import { planChecks, recordedSource, type Report, runChecks } from '@restate-preflight/engine'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { judge } from './judge.ts'
import { recordingOf, scenarios } from './scenarios.ts'
import { summary } from './summary.ts'

describe('a recorded scenario', () => {
  it('exists for each end-to-end scenario', () => {
    expect(scenarios.length).toBeGreaterThan(0)
  })

  it.each(scenarios)('%s has the expected result', async (scenario) => {
    const text = `${JSON.stringify(summary(await judge(recordingOf(scenario))), null, 2)}\n`
    await expect(text).toMatchFileSnapshot(`./recorded/${scenario}.expected.json`)
  })

  it('asks about no restart of the nodes that --single-address has skipped', async () => {
    const { cluster } = await judge(recordingOf('containers-isolated-asked-alone'))
    expect(cluster.lifecycle.nextSteps.map(({ text }) => text)).toEqual([
      'To check the other metadata servers too, remove --single-address.',
      'Do not provision again. That would create a second cluster.',
    ])
  })

  it.each(scenarios)('%s has the same result regardless of the order of its nodes', async (scenario) => {
    const recording = recordingOf(scenario)
    const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
    const input = {
      plan: planChecks(plugins, { select: [], skip: [], settings: {} }),
      policy: { failOn: 'high', failOnUnknown: 'required' },
      confirm: 'off',
      tool: { name: '', version: '', plugins: [] },
      profile: 'default',
      runId: 'replay',
      signal: new AbortController().signal,
    } as const
    const straight = await runChecks({ ...input, source: recordedSource(recording) })
    const turned = await runChecks({
      ...input,
      source: recordedSource({ ...recording, nodes: recording.nodes.toReversed() }),
    })
    const judged = ({ verdict, grade, findings }: Report) => ({
      verdict,
      grade,
      findings: findings.map(({ fingerprint, severity }) => `${severity} ${fingerprint}`),
    })
    expect(judged(turned.report)).toEqual(judged(straight.report))
  })
})
