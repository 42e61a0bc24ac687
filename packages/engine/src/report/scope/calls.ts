import { agree, counted, facts, list, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import { firstOf, wasExamined } from '@restate-preflight/core/helpers'
import { errorCodes, factOf, hasResults, listNodes } from '@restate-preflight/core/host'
import type { CallProbes, IngressProbes } from '@restate-preflight/core/model'
import { type ExaminedPart, unexaminedPart, type Observations } from './examination.ts'
import { lostRequestsText } from './lost-requests.ts'

/** Which paths of calls the probes have tried. */
export const examineCalls = ({ snapshot, lifecycle: { outages } }: Observations): ExaminedPart => {
  const fact = factOf(snapshot, facts.probes)
  const tried = fact.status === 'collected' ? fact.value.ingresses.filter(wasExamined) : []
  if (fact.status === 'unavailable' || tried.length === 0) {
    const missing = outages.find(({ kind }) => kind === 'ingress')
    if (missing !== undefined) return unexaminedPart(missing.problem)
    if (fact.status === 'collected')
      return unexaminedPart(reasonsOf(fact.value.ingresses) || 'nothing could be tried')
    return unexaminedPart(
      fact.error.code === errorCodes.notInSnapshot ? 'no ingress was tried' : fact.error.message,
    )
  }
  const total = valueOf(snapshot, facts.partitionTable)?.partitions.length
  const lost = lostRequestsText(fact.value, snapshot)
  const leftOut = [leftOutOf(fact.value, snapshot), ...lost].join(' ').trim()
  const refusals = tried.find((ingress) => ingress.refusals !== undefined)?.refusals
  return {
    scope: {
      status: 'examined',
      ...(leftOut !== '' && { leftOut }),
      ...(lost.length > 0 && { isInDoubt: true }),
      ...(refusals !== undefined && {
        refusals: `the configured ingress refused ${refusals.count} of ${refusals.requests} probes with HTTP ${refusals.status}`,
      }),
    },
    summary: summaryOf(tried.filter(hasResults), total),
  }
}

const maxListed = 3

const reasonsOf = (ingresses: readonly IngressProbes[]): string => {
  const reasons = [...new Set(ingresses.flatMap(({ error }) => error?.message ?? []))]
  return list(firstOf(reasons, maxListed))
}

const leftOutOf = ({ ingresses, leftOut }: CallProbes, snapshot: Snapshot): string => {
  const failed = ingresses.filter(({ error }) => error !== null)
  const beyond = [
    ...(leftOut.partitions > 0 ? [counted(leftOut.partitions, 'partition')] : []),
    ...(leftOut.links > 0 ? [`${counted(leftOut.links, 'link')} from an ingress to a leader`] : []),
  ]
  const which = failed.some(hasResults) ? 'Some calls' : 'Calls'
  return [
    ...(failed.length === 0
      ? []
      : [`${which} through ${ingressNames(failed, snapshot)} were not tried, because ${reasonsOf(failed)}.`]),
    ...(beyond.length === 0 ? [] : [`The limit for probes left out ${list(beyond)}.`]),
  ].join(' ')
}

const summaryOf = (tried: readonly IngressProbes[], total: number | undefined): string | undefined => {
  if (tried.length === 0) return undefined
  if (total === undefined) return 'The configured ingress answers.'
  const count = new Set(tried.flatMap(({ answered, unanswered }) => [...answered, ...unanswered])).size
  const who =
    count < total
      ? `${count} of ${total} partitions`
      : (['The only partition', 'Both partitions'][total - 1] ?? `All ${total} partitions`)
  const through = agree(tried.length, '1 ingress', `${tried.length} ingresses`)
  return `${who} ${agree(count, 'answers', 'answer')} through ${through}.`
}

/** `n1 (N2) and the configured ingress`, or their number. */
export const ingressNames = (ingresses: readonly IngressProbes[], { nodes }: Snapshot): string =>
  ingresses.length > maxListed
    ? `${ingresses.length} ingresses`
    : listNodes(
        ingresses.map(({ node }) => node ?? 'the configured ingress'),
        nodeNames(nodes),
      )
