import { facts } from '@restate-preflight/core'
import { clusterBuilder, testTime } from '@restate-preflight/testkit'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { runInProcess } from './in-process.ts'
import { outages } from './outage-clusters.ts'

const afterDays = (days: number) => new Date(Date.parse(testTime) + days * 86_400_000)

const waiving = (changes: object = {}) => ({
  waivers: [
    {
      id: 'disk',
      check: 'health/node-alive',
      severity: 'critical',
      reason: 'new disk',
      expires: afterDays(9),
      ...changes,
    },
  ],
})

const healthy = clusterBuilder().build()
const oneDown = clusterBuilder().down('N3').build()
const twoDown = clusterBuilder().down('N2').down('N3').build()
const refusing = outages['all ingresses refuse'] ?? expect.unreachable()

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: afterDays(3) }))
afterEach(() => void vi.useRealTimers().unstubAllEnvs())

describe.each([
  ['a healthy cluster', { from: healthy }, 0],
  ['a dead node', { from: oneDown }, 1],
  ['an unknown check', { from: clusterBuilder().lose(facts.partitionTable).build() }, 3],
  ['a dead node with a waiver', { from: oneDown, waivers: waiving() }, 0],
  ['a waiver for another cluster', { from: oneDown, waivers: waiving({ cluster: 'staging' }) }, 1],
  [
    'an outage with its own waiver',
    { from: refusing, waivers: waiving({ check: 'health/calls-answered' }) },
    0,
  ],
])('%s', (_, files, exitCode) => {
  it.each([
    ['check', 3],
    ['gate pre-deploy', 0],
  ])(`ends %s with ${exitCode} after %i days`, async (line, days) => {
    vi.setSystemTime(afterDays(days))
    expect((await runInProcess(line, files)).exitCode).toBe(exitCode)
  })

  it(exitCode === 0 ? 'deploys' : 'does not deploy', async () => {
    vi.setSystemTime(afterDays(0))
    expect(await runInProcess('gate pre-deploy -- DEPLOY', files)).toMatchObject({
      exitCode,
      hasDeployed: exitCode === 0,
    })
  })
})

describe('gate', () => {
  it('does not accept a waiver that has expired since the snapshot', async () => {
    const config = { profiles: { default: { policy: { maxAge: '4d' } } } }
    const files = { from: oneDown, waivers: waiving({ expires: afterDays(1) }), config }
    expect((await runInProcess('check', files)).exitCode).toBe(0)
    expect(await runInProcess('gate -- DEPLOY', files)).toMatchObject({ exitCode: 3, hasDeployed: false })
  })

  it('does not deploy during an outage whose cause is advisory', async () => {
    const config = { profiles: { mine: { extends: 'pre-deploy', advisory: ['health/node-alive'] } } }
    const result = await runInProcess('gate mine --fail-on-unknown never -- DEPLOY', {
      from: twoDown,
      config,
    })
    expect(result).toMatchObject({ exitCode: 1, hasDeployed: false, report: { grade: { letter: 'F' } } })
  })

  it('prefers the named profile to the variable', async () => {
    vi.setSystemTime(afterDays(0))
    vi.stubEnv('RESTATE_PREFLIGHT_PROFILE', 'lax')
    const files = {
      from: oneDown,
      config: { profiles: { lax: { failOn: 'never', failOnUnknown: 'never' } } },
    }
    expect((await runInProcess('gate', files)).exitCode).toBe(0)
    expect((await runInProcess('gate pre-deploy', files)).exitCode).toBe(1)
  })

  it('refuses an empty command', async () => {
    await expect(runInProcess('gate --', { from: healthy })).rejects.toMatchObject({ code: 'RP1007' })
  })

  it('shows the age of a snapshot and of a report, unless it is quiet', async () => {
    const { stderr, report } = await runInProcess('gate', { from: healthy })
    expect(stderr).toContain('from.json is 3 d old.')
    expect((await runInProcess('gate', { report })).stderr).toContain('report.json is 3 d old.')
    const config = { profiles: { default: { policy: { maxAge: '4d' } } } }
    expect((await runInProcess('gate -q', { report, config })).stderr).toBe('')
  })
})
