import { agree, facts, list, valueOf } from '@restate-preflight/core'
import { describeCalls, handlerKey, retainsCalls, formatUtcSecond } from '@restate-preflight/core/host'
import { noteSampling, shortList } from '@restate-preflight/engine/parts'
import { callsThat } from '../calls-text.ts'
import type { ReleaseEvidence } from './evidence.ts'
import type { ServiceRelease } from './release.ts'
import { hasFailedBefore } from './verified-handler.ts'
import type { VerifiedHandler } from './verify-report.ts'

type HandlerId = Pick<VerifiedHandler, 'service' | 'handler'>

export const listHandlerNames = (handlers: readonly HandlerId[]): string =>
  shortList(handlers.map(handlerKey))

/** `Cart, revision 8, does worse than revision 7`. */
export const describeRegression = (worse: readonly VerifiedHandler[], { since }: ServiceRelease): string => {
  const services = [...new Set(worse.map(({ service }) => service))]
  if (since !== undefined)
    return `${shortList(services)} ${agree(services.length, 'does', 'do')} worse than before ${formatUtcSecond(since)}`
  const revision = worse[0]?.after.revision ?? NaN
  return agree(
    services.length,
    `${list(services)}, revision ${revision}, does worse than revision ${revision - 1}`,
    `${shortList(services)} do worse than their previous revisions`,
  )
}

/** `all calls to Cart/add fail`. */
export const describeFailingCalls = (failing: readonly VerifiedHandler[]): string => {
  const amount = failing.every(({ after }) => after.failed === after.calls) ? 'all' : 'many'
  const verb = failing.some(({ after }) => after.errors !== 0) ? 'fail' : 'are late'
  const past = failing.every(hasFailedBefore) ? ', and the previous revision failed too' : ''
  return `${amount} calls to ${listHandlerNames(failing)} ${verb}${past}`
}

/** The release and its baseline, as a sentence names them. */
export const nameReleaseAndBaseline = (
  { deployment, since, services: [only, ...others] }: ServiceRelease,
  handlers: readonly VerifiedHandler[] = [],
): { readonly subject: string; readonly earlier: string } => {
  const isOne = only !== undefined && others.length === 0
  const countCalls = (name: string): number =>
    handlers.reduce((sum, { service, after }) => sum + (service === name ? after.calls : 0), 0)
  const busiestFirst = deployment.services.toSorted((a, b) => countCalls(b) - countCalls(a))
  const subject = isOne ? only.name : `the deployment of ${shortList(busiestFirst)}`
  if (since !== undefined) return { subject, earlier: `before ${formatUtcSecond(since)}` }
  return isOne
    ? { subject: `${subject}, revision ${only.revision},`, earlier: `revision ${only.earlierRevision}` }
    : { subject, earlier: 'the one before' }
}

/** What limits the comparison of these handlers. */
export const noteComparisonLimits = ({
  handlers,
  verdicts,
  snapshot,
}: ReleaseEvidence): readonly string[] => {
  const openCount = handlers.reduce(
    (sum, { result, after }) => sum + (result === 'undecided' ? (after.open ?? 0) : 0),
    0,
  )
  const whereCallsWait = verdicts.flatMap((verdict, index) => {
    // Both lists have the same order.
    const { result, error } = handlers[index] ?? {}
    const groups = verdict.groups.filter(
      (group) => verdict.results.get(group) === 'open' && group.position !== undefined,
    )
    return result === 'undecided' && error === null && groups.length > 0
      ? `${handlerKey(verdict)}: ${describeCalls(groups, verdict, snapshot)}.`
      : []
  })
  const withoutBaseline = handlers.filter(
    ({ before, after }) => (before?.calls ?? 0) === 0 && after.calls > 0,
  )
  return [
    ...(openCount === 0 ? [] : [`${callsThat(openCount, 'are')} still open.`, ...whereCallsWait]),
    ...(withoutBaseline.length === 0
      ? []
      : [`No earlier calls to compare with: ${listHandlerNames(withoutBaseline)}.`]),
  ]
}

/** Names each handler whose calls were not seen, and the reason. */
export const noteUnseenHandlers = ({
  snapshot,
  release: { deployment },
  handlers,
}: ReleaseEvidence): readonly string[] => {
  const seen = new Set(handlers.filter(({ result }) => result !== 'not-called').map(handlerKey))
  const unseen = (valueOf(snapshot, facts.services) ?? [])
    .filter(({ name }) => deployment.services.includes(name))
    .flatMap((service) =>
      service.handlers.map(({ name }) => ({
        key: `${service.name}/${name}`,
        isRetained: retainsCalls(service, name),
      })),
    )
    .filter(({ key }) => !seen.has(key))
  const idle = unseen.filter(({ isRetained }) => isRetained).map(({ key }) => key)
  const unretained = unseen.filter(({ isRetained }) => !isRetained).map(({ key }) => key)
  const samplingNotes = noteSampling(snapshot)
  return [
    ...samplingNotes,
    ...(idle.length === 0
      ? []
      : [`${samplingNotes.length === 0 ? 'Not called' : 'Not in the sample'}: ${idle.join(', ')}.`]),
    ...(unretained.length === 0
      ? []
      : [`Restate does not retain the ended calls of ${shortList(unretained)}. Set a journal retention.`]),
  ]
}
