import { agree, counted, type Lifecycle, type Outage, type Severity } from '@restate-preflight/core'
import { elapsed, type HandlerOutage } from '@restate-preflight/core/helpers'
import type { Calls, Handler, Service } from '@restate-preflight/core/model'

/** Keeps a check within 100 findings, which all have evidence. */
const maxFindings = 100

/** Calls that are reported together, with the first of them as an example. */
export interface Group<C> {
  readonly key: string
  readonly all: readonly C[]
  readonly first: C
  readonly count: number
}

/** Groups calls into findings, largest first. */
export const findingsBy = <C extends Calls>(
  calls: readonly C[],
  keyOf: (one: C) => string,
): readonly Group<C>[] =>
  reportable(
    [...Map.groupBy(calls, keyOf)]
      .flatMap(([key, all]) => all.slice(0, 1).map((first) => ({ key, all, first, count: countOf(all) })))
      .sort((a, b) => b.count - a.count),
  )

/** As many as a check may report. */
export const reportable = <T>(all: readonly T[]): readonly T[] => all.slice(0, maxFindings)

export const countOf = (calls: readonly { readonly count: number }[]): number =>
  calls.reduce((sum, { count }) => sum + count, 0)

export const handlerKey = ({ service, handler }: Pick<Calls, 'service' | 'handler'>): string =>
  `${service}/${handler}`

/** The data of a finding that lead to one of its calls, and to their handler. */
export const exampleOf = (
  calls: Pick<Calls, 'service' | 'handler' | 'example'>,
): Readonly<Record<'example' | 'target', string>> => ({
  example: calls.example,
  target: handlerKey(calls),
})

/** `1 call waits`, `24 calls wait`. */
export const callsThat = (count: number, one: string, many: string): string =>
  `${counted(count, 'call')} ${agree(count, one, many)}`

/** The age of the oldest call: `12 min`. */
export const oldestOf = (calls: readonly { readonly oldestSeconds: number }[]): string => {
  const seconds = calls.reduce((oldest, { oldestSeconds }) => Math.max(oldest, oldestSeconds), 0)
  return elapsed(seconds * 1_000)
}

export const servicesOf = (calls: readonly { readonly service: string }[]): readonly string[] => [
  ...new Set(calls.map(({ service }) => service)),
]

export const serviceNamed = (services: readonly Service[], name: string): Service | undefined =>
  services.find((service) => service.name === name)

/** The handler in the latest revision of its service. */
export const handlerOf = (
  services: readonly Service[],
  { service, handler }: Pick<Calls, 'service' | 'handler'>,
): Handler | undefined => serviceNamed(services, service)?.handlers.find(({ name }) => name === handler)

/** The declaration of an option for how long something may last. Calls that made progress in the last 2 s are not examined. */
export const secondsOption = (summary: string) =>
  ({ type: 'integer', default: 60, minimum: 2, maximum: 604_800, summary }) as const

/** The details of a finding that explains these outages, if there are any. */
export const explaining = (
  causes: readonly HandlerOutage[],
): { readonly causes: readonly HandlerOutage[]; readonly severity: Severity } => ({
  causes,
  severity: causes.length > 0 ? 'high' : 'medium',
})

/** Whether a cause that holds up this many calls may stand for an outage. A call that was stuck all along must not hide a bad release. */
export const mayExplain = (heldUp: number, { release, calls }: HandlerOutage): boolean =>
  release === null || 2 * heldUp >= calls

/** The outages of these services in which calls stand still. */
export const standstillsOf = (
  { outages }: Lifecycle,
  services: readonly string[],
): readonly HandlerOutage[] =>
  lastingHandlerOutages(outages).filter(
    ({ because, service }) => because === 'unmoved' && services.includes(service),
  )

/** A sentence with its trailing space if the failures began with or before the latest deployment; otherwise empty. It names a service that is not among `known`. */
export const beginningOf = (outages: readonly HandlerOutage[], known = servicesOf(outages)): string => {
  if (outages.length > 0 && outages.every(({ isOlderThanDeployment }) => isOlderThanDeployment))
    return 'It began before the latest registration, and no successes have ended it. '
  const released = outages.filter((outage) => outage.release !== null)
  const first = released.find(({ service }) => known.includes(service)) ?? released[0]
  if (first?.release == null) return ''
  const { revision, ageSeconds } = first.release
  const owner = known.includes(first.service) ? '' : ` of ${first.service}`
  return `It began with revision ${revision}${owner}, which was registered ${elapsed(ageSeconds * 1_000)} ago. `
}

/** The outages of handlers that have lasted long enough to count. */
export const lastingHandlerOutages = (outages: readonly Outage[]): readonly HandlerOutage[] =>
  outages.filter((outage): outage is HandlerOutage => outage.kind === 'handler' && outage.hasLasted)
