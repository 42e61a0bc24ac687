import { defineCheck, facts, type Finding } from '@restate-preflight/core'
import type { OutageReport, Report } from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { reportOf } from '../../test/reports.ts'
import type { Alert } from './alert.ts'
import { afterRun } from './incidents.ts'
import { alertStateIn, noIncidents } from './state.ts'
import { alertBodyOf } from './message.ts'

/** `Leader` and `Handler` are outages, and `Follower` is a node whose loss stops nothing. */
const common = ['Leader', 'Handler', 'Follower', 'Clock']
const faultsOf = {
  default: common,
  hourly: [...common, 'Disk', 'Owner'],
  audit: [...common, 'Disk', 'Cache', 'Zone', 'Backup'],
}
type Profile = keyof typeof faultsOf
const faults = [...new Set(Object.values(faultsOf).flat())]

const findingCheck = (fault: string) =>
  defineCheck({
    id: `test/${fault.toLowerCase()}`,
    should: `${fault} works`,
    severity: fault === 'Cache' || fault === 'Leader' ? 'critical' : 'high',
    facts: { nodes: facts.nodesConfiguration },
    messages: { broken: { summary: `${fault} is broken`, fix: [`Repair ${fault}.`] } },
    run: ({ report }) => report('broken', {}),
  })

const handlerOutage: OutageReport = {
  kind: 'handler',
  problem: 'all calls to Cart/add fail',
  effect: '',
  nodes: [],
  since: null,
  service: 'Cart',
  handler: 'add',
}

const reportWith = async (present: readonly string[]): Promise<Report> => {
  const down = [
    ...(present.includes('Leader') ? ['N1'] : []),
    ...(present.includes('Follower') ? ['N5'] : []),
  ]
  const cluster = down.reduce((one, node) => one.down(node), clusterBuilder({ nodes: 5, partitions: 2 }))
  const planned = present.map((fault) => ({ check: findingCheck(fault), required: true, options: {} }))
  const report = await reportOf(
    'shop',
    cluster,
    undefined,
    planned.length > 0 ? { plan: { planned, left: [] } } : {},
  )
  if (!present.includes('Handler')) return report
  const { impact, outages = [] } = report.cluster
  const problem = impact.problem ?? handlerOutage.problem
  return {
    ...report,
    cluster: { ...report.cluster, impact: { ...impact, problem }, outages: [...outages, handlerOutage] },
  }
}

/** In each round, faults begin or end, and then some schedules run, in any order. `serve` may restart before a run. */
const stories = fc.record({
  profiles: fc.subarray<Profile>(['default', 'hourly', 'audit'], { minLength: 1 }),
  isFrequent: fc.boolean(),
  rounds: fc.array(
    fc.record({
      toggled: fc.oneof(fc.subarray(faults, { maxLength: 2 }), fc.subarray(faults)),
      runs: fc.array(fc.record({ schedule: fc.nat(5), restarts: fc.boolean() }), { maxLength: 4 }),
    }),
    { maxLength: 8 },
  ),
})
type Story = typeof stories extends fc.Arbitrary<infer T> ? T : never

const reports = new Map<string, Report>()

/** Yields after each round. A frequent schedule runs twice at the end of each. */
async function* played({ profiles, isFrequent, rounds }: Story) {
  const [first = 'default'] = profiles
  const failsSoon = ({ summary }: Finding) => faultsOf[first].some((fault) => summary.startsWith(fault))
  const watched = { cluster: 'shop', url: '', profiles, failsSoon: isFrequent ? failsSoon : null }
  const again = { schedule: 0, restarts: false }
  let [state, present, minute] = [noIncidents, new Set<string>(), 0]
  for (const { toggled, runs } of rounds) {
    present = present.symmetricDifference(new Set(toggled))
    const [alerts, failed]: [Alert[], string[]] = [[], []]
    for (const { schedule, restarts } of [...runs, ...(isFrequent ? [again, again] : [])]) {
      const profile = profiles[schedule % profiles.length] ?? first
      const seen = [...new Set(faultsOf[profile]).intersection(present)].toSorted()
      const report = reports.get(seen.join()) ?? (await reportWith(seen))
      reports.set(seen.join(), report)
      if (restarts) state = alertStateIn(JSON.parse(JSON.stringify(state))) ?? expect.unreachable()
      const run = {
        ...report.run,
        id: `run-${++minute}`,
        endedAt: new Date(Date.UTC(2100, 0, 1, 0, minute)).toISOString(),
      }
      const next = afterRun(state, { ...watched, profile }, { ...report, run })
      state = next.state
      alerts.push(...next.alerts.map(({ last }) => last))
      failed.push(...seen)
    }
    yield { present, failed, alerts }
  }
}

it('sends each finding that fails a schedule, with its advice, in an incident that is still open', async () => {
  const property = fc.property(stories, async (story) => {
    const open = new Map<string, string>()
    for await (const { failed, alerts } of played(story)) {
      for (const alert of alerts) {
        if (alert.status === 'resolved') open.delete(alert.incident)
        else open.set(alert.incident, `${open.get(alert.incident)} ${alertBodyOf([alert], 'slack', 0)}`)
        const added = alert.findings.filter(({ isNew }) => isNew)
        if (added.length === 0) continue
        expect(alert.fix).toBe(added[0]?.fix)
        if (!added.some(({ summary }) => /Leader|Handler/.test(summary)))
          expect(alert.answer).toContain(`shop: ${added[0]?.summary}`)
      }
      const received = [...open.values()].join()
      const isMissing = (fault: string) =>
        !received.includes(`${fault} is broken`) || !received.includes(`Repair ${fault}.`)
      expect(failed.filter(isMissing)).toEqual([])
    }
  })
  await fc.assert(property, { numRuns: 300 })
})

it('announces no problem twice while it lasts', async () => {
  const property = fc.property(stories, async (story) => {
    let announced = new Set<string>()
    for await (const { present, alerts } of played(story)) {
      announced = announced.intersection(present)
      for (const { change, findings } of alerts) {
        const added = findings
          .filter(({ isNew }) => isNew)
          .map(({ summary }) => summary.replace(' is broken', ''))
        expect(added.filter((fault) => announced.has(fault))).toEqual([])
        if (change === 'opened' || change === 'worse') expect(added).not.toEqual([])
        for (const fault of added) announced.add(fault)
      }
    }
  })
  await fc.assert(property, { numRuns: 300 })
})
