/** What `plan`, `can-i` and `waiver remove` decide before and after they ask the cluster. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { configFile, enterWorkspace, exitCodes, run, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)

/** Configures a custom check that forbids every step. */
const freezeSteps = (): void => {
  const check = defineCheck({
    id: 'acme/no-freeze',
    should: 'there is no freeze',
    facts: { step: facts.step },
    messages: { frozen: { summary: 'Changes are frozen' } },
    run: ({ report }) => report('frozen', {}),
  })
  vi.stubGlobal('acme', definePlugin('acme', [check]))
  onTestFinished(() => void vi.unstubAllGlobals())
  writeFileSync('acme.mjs', 'export default acme')
  writeJson(configFile, { plugins: ['./acme.mjs'] })
}
const acceptFreeze = '--accept check:acme/no-freeze'

describe('a question about a node', () => {
  it('is refused by a custom check, unless that is accepted', async () => {
    freezeSteps()
    expect(await exitCodes('can-i stop N1 --from healthy.json', '', acceptFreeze)).toEqual([5, 0])
  })

  it('accepts the pause of a single node only with --downtime', async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    expect(await exitCodes(`can-i restart N1 -s ${addresses.join()}`, '', '--downtime 2m')).toEqual([5, 0])
  })

  it('accepts a pause during an outage only after --wait', async () => {
    writeJson('outage.json', clusterBuilder().refusing('N1', 503).build())
    expect(await exitCodes('can-i restart N2 --from outage.json --downtime 2m', '', '--wait 1m')).toEqual([
      4, 0,
    ])
  })

  it('judges the version in --to', async () => {
    const { exitCode, stdout } = await run('can-i upgrade N1 --from healthy.json --to 1.4.0')
    expect([exitCode, stdout]).toEqual([5, expect.stringContaining('1.4.0')])
  })

  it('lists the largest sets with --max', async () => {
    const { stdout } = await run('can-i stop --max --from healthy.json -o json')
    expect(JSON.parse(stdout)).toMatchObject({ largest: { sets: [['N1'], ['N2'], ['N3']] } })
  })
})

describe('a rolling restart', () => {
  const stateFile = 'restate-preflight-plan.json'
  const restart = '--wait 1ms --run "touch restarted-{id}"'

  it('is only shown without --run', async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    const { exitCode } = await run(`plan rolling-restart -s ${addresses.join()} --downtime 2m`)
    expect([exitCode, existsSync(stateFile)]).toEqual([0, false])
  })

  it('runs the command for a node whose pause and objections are accepted', async () => {
    freezeSteps()
    const { addresses } = await startCluster({ nodes: 1 })
    // The command fails, so that the plan does not wait for the node to return.
    const plan = `plan rolling-restart -s ${addresses.join()} --downtime 2m --wait 1ms --run "touch restarted-{id} && false"`
    await run(plan)
    expect(existsSync('restarted-N1')).toBe(false)
    await run(`${plan} ${acceptFreeze}`)
    expect(existsSync('restarted-N1')).toBe(true)
  })

  it('restarts nothing and leaves no state if the first node cannot stop', async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    const { exitCode } = await run(`plan rolling-restart -s ${addresses.join()} ${restart}`)
    expect([exitCode, existsSync('restarted-N1'), existsSync(stateFile)]).toEqual([5, false, false])
  })
})

it('plans no upgrade to a version that cannot read the data', async () => {
  const { addresses } = await startCluster()
  const { exitCode, stdout } = await run(`plan upgrade -s ${addresses.join()} --to 1.4.0`)
  expect([exitCode, stdout]).toEqual([5, expect.stringContaining('1.4.0')])
})

it('asks about a node that is called deployment by its ID', async () => {
  const { addresses } = await startCluster({ nodes: [{ name: 'deployment' }] })
  const { exitCode, stdout } = await run(`can-i remove N1 -s ${addresses.join()}`)
  expect([exitCode, stdout]).toEqual([5, expect.stringContaining('no other node is left')])
})

it('removes only the waivers that have expired', async () => {
  const waiver = (id: string, expires: string) => ({
    id,
    check: 'health/node-alive',
    reason: 'a disk is ordered',
    expires,
  })
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString()
  writeJson('waivers.yaml', { waivers: [waiver('past', '2020-01-01'), waiver('current', tomorrow)] })
  const { exitCode } = await run('waiver remove --expired --waivers waivers.yaml')
  expect([exitCode, readFileSync('waivers.yaml', 'utf8').match(/past|current/g)]).toEqual([0, ['current']])
})
