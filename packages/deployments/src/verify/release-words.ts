import { agree, facts, list, valueOf } from '@restate-preflight/core'
import { describeCalls, handlerKey, retainsCalls, formatUtcSecond } from '@restate-preflight/core/host'
import { noteSampling, shortList } from '@restate-preflight/engine/parts'
import { callsThat } from '../calls-text.ts'
import type { ReleaseEvidence } from './evidence.ts'
import type { ServiceRelease } from './release.ts'
import { hasFailedBefore } from './verified-handler.ts'
import type { VerifiedHandler } from './verify-report.ts'

type Place = Pick<VerifiedHandler, 'service' | 'handler'>

export const listHandlerNames = (places: readonly Place[]): string => shortList(places.map(handlerKey))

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

export const describeFailingCalls = (failing: readonly VerifiedHandler[]): string => {
  const isAll = failing.every(({ after }) => after.failed === after.calls)
  const verb = failing.some(({ after }) => after.errors !== 0) ? 'fail' : 'are late'
  return `${isAll ? 'all' : 'many'} calls to ${listHandlerNames(failing)} ${verb}${failing.every(hasFailedBefore) ? ', and the previous revision failed too' : ''}`
}

/** The release and its baseline, as a sentence names them. */
export const nameReleaseAndBaseline = (
  { deployment, since, services: [only, ...others] }: ServiceRelease,
  handlers: readonly VerifiedHandler[] = [],
): { readonly subject: string; readonly earlier: string } => {
  const isOne = only !== undefined && others.length === 0
  const callsOf = (name: string): number =>
    handlers.reduce((sum, { service, after }) => sum + (service === name ? after.calls : 0), 0)
  const busiestFirst = deployment.services.toSorted((a, b) => callsOf(b) - callsOf(a))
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
  const open = handlers.reduce(
    (sum, { result, after }) => sum + (result === 'undecided' ? (after.open ?? 0) : 0),
    0,
  )
  const places = verdicts.flatMap((verdict, index) => {
    const { result, error } = handlers[index] ?? {}
    const groups = verdict.groups.filter(
      (group) => verdict.results.get(group) === 'open' && group.position !== undefined,
    )
    return result === 'undecided' && error === null && groups.length > 0
      ? `${handlerKey(verdict)}: ${describeCalls(groups, verdict, snapshot)}.`
      : []
  })
  const first = handlers.filter(({ before, after }) => (before?.calls ?? 0) === 0 && after.calls > 0)
  return [
    ...(open === 0 ? [] : [`${callsThat(open, 'are')} still open.`, ...places]),
    ...(first.length === 0 ? [] : [`No earlier calls to compare with: ${listHandlerNames(first)}.`]),
  ]
}

/** Names each handler whose calls were not seen, and the reason. */
export const noteUnseenHandlers = ({
  snapshot,
  release: { deployment },
  handlers,
}: ReleaseEvidence): readonly string[] => {
  const seen = new Set(handlers.filter(({ result }) => result !== 'not-called').map(handlerKey))
  const unseen = (isRetained: boolean): readonly string[] =>
    (valueOf(snapshot, facts.services) ?? [])
      .filter(({ name }) => deployment.services.includes(name))
      .flatMap((service) =>
        service.handlers
          .filter(({ name }) => retainsCalls(service, name) === isRetained)
          .map(({ name }) => `${service.name}/${name}`),
      )
      .filter((key) => !seen.has(key))
  const [idle, unretained] = [unseen(true), unseen(false)]
  const sample = noteSampling(snapshot)
  return [
    ...sample,
    ...(idle.length === 0
      ? []
      : [`${sample.length === 0 ? 'Not called' : 'Not in the sample'}: ${idle.join(', ')}.`]),
    ...(unretained.length === 0
      ? []
      : [`Restate does not retain the ended calls of ${shortList(unretained)}. Set a journal retention.`]),
  ]
}
