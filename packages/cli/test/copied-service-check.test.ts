/** A check is about services because of the facts that it declares, whatever its plugin is called. */
import { type Config, definePlugin, facts } from '@restate-preflight/core'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  failingCalls,
  service,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { loadBuiltinPlugins } from '../src/plugins/builtin-plugins.ts'
import { createCommands } from './every-command.ts'

const [builtin, copy] = ['services/deployments-answer', 'acme/deployments-answer']
const services =
  (await loadBuiltinPlugins()).find(({ namespace }) => namespace === 'services') ?? expect.unreachable()
const original = services.checks.find(({ id }) => id === builtin) ?? expect.unreachable()
const plugin = definePlugin('acme', [{ ...original, id: copy }])

const unreachable = (): ClusterBuilder =>
  clusterBuilder({ nodes: 3 })
    .set(facts.services, [service()])
    .set(facts.deployments, [deployment()])
    .set(facts.failingCalls, [failingCalls({ code: 'RT0010', count: 50, oldestSeconds: 500 })])

/** A run with this check as the only one about services, and without the note about partition snapshots. */
const run = (id: string, profile: string, own: Config = {}) => {
  const others = [...services.checks, ...plugin.checks].filter((check) => check.id !== id)
  const ids = [...others.map((check) => check.id), 'health/snapshots-taken']
  const checks = Object.fromEntries(ids.map((one) => [one, 'off' as const]))
  return createCommands(unreachable(), { ...own, checks }, [], { plugin }).check(profile)
}

describe.for([builtin, copy])('%s', (id) => {
  it('examines the services, and fails an ordinary run', async () => {
    const { scope, findings, gate } = await run(id, 'default')
    expect(scope?.services.status).toBe('examined')
    expect(findings).toMatchObject([{ check: id, severity: 'high' }])
    expect(gate.exitCode).toBe(1)
  })

  it.for<readonly [string, Config]>([
    ['maintenance', {}],
    ['pre-deploy', { enforceCustomChecks: true }],
  ])('only warns in %s with %j', async ([profile, config]) => {
    const { findings, gate } = await run(id, profile, config)
    expect(findings).toMatchObject([{ check: id, advisory: true }])
    expect(gate.exitCode).toBe(0)
  })
})

it('only the copy blocks pre-deploy by default, as each custom check does', async () => {
  const reports = [await run(builtin, 'pre-deploy'), await run(copy, 'pre-deploy')]
  expect(reports.map(({ gate }) => gate.exitCode)).toEqual([0, 1])
})
