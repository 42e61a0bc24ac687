/** What `plan`, `can-i` and `waiver remove` decide before and after they ask the cluster. */
import { existsSync, readFileSync } from 'node:fs'
import { beforeEach, describe, expect, it } from 'vitest'
import { configFile, enterWorkspace, run, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)

describe('a rolling restart', () => {
  const stateFile = 'restate-preflight-plan.json'
  const restart = '--wait 1ms --run "touch restarted-{id}"'

  it('is only shown without --run', async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    const { exitCode } = await run(`plan:rolling-restart -s ${addresses.join()} --downtime 2m`)
    expect([exitCode, existsSync(stateFile)]).toEqual([0, false])
  })

  it('restarts nothing and leaves no state if the first node cannot stop', async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    const { exitCode } = await run(`plan:rolling-restart -s ${addresses.join()} ${restart}`)
    expect([exitCode, existsSync('restarted-N1'), existsSync(stateFile)]).toEqual([5, false, false])
  })
})

it('takes `remove deployment` as a question about a node of that name in a saved snapshot', async () => {
  // With several clusters, there is no default address.
  writeJson(configFile, {
    clusters: { a: { addresses: ['127.0.0.1:9'] }, b: { addresses: ['127.0.0.1:9'] } },
  })
  const { exitCode, stderr } = await run('can-i remove deployment --from healthy.json')
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('Unknown node "deployment"')])
})

it('takes it as such a question if the address of a node is given', async () => {
  const { addresses } = await startCluster({ nodes: [{ name: 'deployment' }] })
  const { exitCode, stdout } = await run(`can-i remove deployment -s ${addresses.join()}`)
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
  const { exitCode } = await run('waiver:remove --expired --waivers waivers.yaml')
  expect([exitCode, readFileSync('waivers.yaml', 'utf8').match(/past|current/g)]).toEqual([0, ['current']])
})
