/** One release with all pairs, and its rollback. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Developer, ServiceEndpoint } from '@restate-preflight/local-cluster'
import { until, within } from '@restate-preflight/local-cluster/harness'
import { handlerOf, type Ledger, type Version } from './ledger.ts'
import { allEnd, among, type Placed, placeOrders, readOutcomes } from './orders.ts'
import type { Pair } from './pairs.ts'
import { type Broken, rollBack, type ways } from './ways.ts'

/** Trials share a cluster, and each has its own services. */
export interface Trial extends Pick<Broken, 'adminUrl' | 'version'>, Pick<Version, 'prefix'> {
  readonly developer: Developer
  readonly ledger: Ledger
  readonly pairs: readonly Pair[]
  readonly way: (typeof ways)[number]
  readonly serve: (version: Version) => Promise<ServiceEndpoint>
}

/** What became of the calls of the release. */
export interface TrialResult {
  readonly output: string
  /** A description of each call whose outcome is that of neither version. */
  readonly wrong: readonly string[]
  readonly counts: Readonly<
    Record<'healed' | 'waiting' | 'paused' | 'stranded' | 'unreported' | 'unhealed', number>
  >
}

/** `verify` ends at the first broken handler, so the calls that hang must be late by then. */
const lateMs = 15_000

/** The longest time for the next attempt of a call, and its result. */
const attemptMs = 30_000

/** Runs each version alone, then the broken release, its rollback, and its fix. */
export const runTrial = async (trial: Trial): Promise<TrialResult> => {
  const { developer, ledger, pairs, prefix, way, serve } = trial
  await using endpoints = new AsyncDisposableStack()
  const { promise: end, resolve: endOutage } = Promise.withResolvers<void>()
  const outage = { isOver: false, isBusy: true, end }
  const start = async (code: Version['code'], more = {}) =>
    endpoints.use(await serve({ prefix, code, ledger, ...more }))
  const [fixed, old, broken] = await Promise.all([
    start('release'),
    start('old'),
    start('release', { outage }),
  ])
  const alone = [await runAlone(trial, fixed, 'release'), await runAlone(trial, old, 'old')]

  const release = await developer.register(broken)
  const orders = await placeOrders(developer, pairs, prefix, 'broken')
  const open = (condition: string, own = orders) =>
    developer.sql<{ readonly id: string }>(
      `SELECT id FROM sys_invocation_status WHERE ${among(own)} AND status <> 'completed' AND ${condition}`,
    )
  const change = async (calls: readonly { readonly id: string }[], how: string): Promise<void> => {
    // A call can end or go on meanwhile.
    for (const { id } of calls)
      await developer.admin('PATCH', `/invocations/${id}/${how}`).catch(() => undefined)
  }
  const inGap = async (): Promise<void> => {
    const busy = orders.filter(({ pair }) => pair.fault === 'is-busy')
    outage.isBusy = false
    await change(busy, 'resume')
    await until('the busy calls have failed after a step', async () => {
      const stepped = `SELECT id FROM sys_journal WHERE ${among(busy)} AND entry_type = 'Notification: Run'`
      return (await open(`id NOT IN (${stepped})`, busy)).length === 0
    })
  }
  await delay(lateMs)
  const { output, exitCode } = await rollBack(way, { ...trial, release, inGap })

  // Moved calls end, or do not fit. Only the script sends these back, and the printed steps leave them to the next check.
  const moved = `pinned_deployment_id <> '${release}'`
  const fits = `id NOT IN (SELECT id FROM sys_journal_events WHERE ${among(orders)} AND event_json LIKE '%RT0016%')`
  const early = orders.filter(({ pair }) => pair.fault === 'throws' && pair.at === 0)
  const stranded = () => open(way === 'script' ? moved : `${moved} AND ${fits}`)
  if (way === 'steps')
    await within(attemptMs, async () => (await stranded()).length + (await open('true', early)).length === 0)
  const afterRollback = await readOutcomes(developer, orders, ledger)
  const waiting = orders.filter((_, index) => afterRollback[index] === undefined)
  const counts = {
    healed: afterRollback.filter((got, index) => alone.some((outcomes) => outcomes[index] === got)).length,
    waiting: waiting.length,
    paused: (await open("status = 'paused'")).length,
    stranded: (await stranded()).length,
    unreported: way === 'steps' ? 0 : countUnreported(waiting, prefix, exitCode === 1 ? output : ''),
    unhealed: waiting.filter((order) => early.includes(order)).length,
  }

  const left = await open(moved)
  outage.isOver = true
  endOutage()
  await until('the fix has ended the calls', async () => {
    const calls = await open(`NOT ${among(left)}`)
    // This skips the delay of a retry. Before Restate 1.8, the pause of a call that hangs takes effect only now.
    await change(calls, 'resume')
    return calls.length === 0
  })
  const afterFix = await readOutcomes(developer, orders, ledger)
  const wrong = pairs.flatMap(({ service, change: how, fault, at }, index) => {
    // An aborted attempt can add an effect after its call has ended.
    const [got, right] = [afterFix[index], alone.map((outcomes) => outcomes[index])]
    return got === undefined || right.includes(got)
      ? []
      : `pair ${index} (${service}, ${how}, ${fault} at ${at})\n  got:     ${got}\n  release: ${right[0]}\n  old:     ${right[1]}`
  })
  return { output, wrong, counts }
}

/** The right outcomes of one version. */
const runAlone = async (
  { developer, ledger, pairs, prefix }: Trial,
  endpoint: ServiceEndpoint,
  round: string,
): Promise<readonly (string | undefined)[]> => {
  await developer.register(endpoint)
  await until('the service answers', () =>
    developer.call(`${prefix}Eager/first/fill`).then(
      () => true,
      () => false,
    ),
  )
  const orders = await placeOrders(developer, pairs, prefix, round)
  await allEnd(developer, among(orders))
  return readOutcomes(developer, orders, ledger)
}

/** The number of open calls beyond those that the script has counted for their handlers. */
const countUnreported = (open: readonly Placed[], prefix: string, output: string): number => {
  let unreported = 0
  for (const [target, own] of Map.groupBy(
    open,
    ({ pair }) => `${prefix}${pair.service}/${handlerOf(pair)}`,
  )) {
    const counts = [...output.matchAll(new RegExp(`^${target}: (\\d+) call`, 'gm'))]
    unreported += Math.max(
      counts.reduce((left, [, count]) => left - Number(count), own.length),
      0,
    )
  }
  return unreported
}
