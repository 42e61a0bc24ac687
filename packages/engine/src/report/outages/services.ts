import { agree, counted, type FindingDraft, list, nodeNames } from '@restate-preflight/core'
import type { HandlerOutage } from '@restate-preflight/core/helpers'
import {
  compareSeverity,
  elapsed,
  handlerKey,
  handlerProblem,
  instantOf,
  isAboutServices,
  listNodes,
  renderMessage,
  describeStoreWeakness,
} from '@restate-preflight/core/host'
import { explainsOutage } from '../../judge/explained.ts'
import type { Observations } from '../scope/examination.ts'
import { listSevereDrafts, noteSampling } from '../scope/services.ts'
import type { OutageReport, Wording } from './outage-report.ts'

const maxListed = 100

/** One entry for each handler, and those that only a check knows, such as calls that Restate rejects before it stores them. */
export const serviceOutages = (observations: Observations): readonly OutageReport[] => {
  const drafts = observations.checks.flatMap(listSevereDrafts)
  const handlers = handlersIn(observations).slice(0, maxListed)
  return [
    ...reportedOutages(observations),
    ...handlers.map((outage) => ({
      kind: outage.kind,
      ...handlersWording([outage], drafts, observations),
      since: findStart(outage, observations),
      service: outage.service,
      handler: outage.handler,
      deployment: outage.deployment,
      ...(outage.share?.failed === outage.share?.calls && { affectsAll: true as const }),
      ...(!outage.hasLasted && { isUnconfirmed: true as const }),
      level: outage.level,
    })),
  ]
}

/** Calls that arrive a moment before a release can run on its code. Their outage still begins with the release. */
const findStart = ({ seconds, release }: HandlerOutage, { snapshot }: Observations): string | null => {
  const age = Math.min(seconds, release?.ageSeconds ?? Infinity)
  return Number.isFinite(age) ? instantOf(Date.parse(snapshot.endedAt) - age * 1_000) : null
}

/** The first outage of a handler together with those of the same kind, for the headline. */
export const firstHandlersWording = (observations: Observations): Wording => {
  const all = handlersIn(observations)
  const kindOf = (outage: HandlerOutage) => `${handlerProblem(outage, '')} ${outage.hasLasted}`
  const [alike = []] = Map.groupBy(all, kindOf).values()
  const wording = handlersWording(alike, observations.checks.flatMap(listSevereDrafts), observations)
  const other = all.find((outage) => !alike.includes(outage))
  return other === undefined ? wording : { ...wording, effect: `${wording.effect} Also, ${other.problem}.` }
}

const handlersIn = ({ lifecycle }: Observations): readonly HandlerOutage[] =>
  lifecycle.outages.filter((outage) => outage.kind === 'handler')

const handlersWording = (
  outages: readonly HandlerOutage[],
  drafts: readonly FindingDraft[],
  observations: Observations,
): Wording => {
  const nameOf = nodeNames(observations.snapshot.nodes)
  const names = outages.map(handlerKey)
  const cause = drafts.find((draft) => outages.some((outage) => explainsOutage(draft, outage)))
  const nodes = [...new Set(outages.flatMap((outage) => outage.nodes))]
  // A finding that shows the outage already says what the calls wait for.
  const isShown = drafts.some(({ shows = [] }) =>
    shows.some((one) => one.kind === 'handler' && names.includes(handlerKey(one))),
  )
  const isUnexplained =
    cause === undefined &&
    !isShown &&
    outages.every(({ because, hasLasted }) => because === 'unmoved' && hasLasted)
  return {
    problem: handlerProblem(
      outages[0] ?? { because: 'retried' },
      list(names.length > 3 ? [...names.slice(0, 2), `${names.length - 2} more handlers`] : names),
    ),
    effect: [
      beginningOf(outages),
      callsOf(outages),
      ...noteSampling(observations.snapshot),
      ...(nodes.length === 0 ? [] : [`They run on ${listNodes(nodes, nameOf)}.`]),
      ...(cause === undefined
        ? []
        : [
            `${renderMessage({ summary: cause.texts.summary }, [cause.data], nameOf).summary.replace(/\.$/, '')}.`,
          ]),
      ...(isUnexplained ? [`${outages[0]?.seen.replace(/\.$/, '')}.`] : []),
      ...(nodes.length === 0 ? aboutNodes(observations) : []),
    ].join(' '),
    nodes,
  }
}

/** `Since revision 8 was registered 12 min ago.` */
const beginningOf = (outages: readonly HandlerOutage[]): string => {
  const [{ release, deployment } = { release: null, deployment: null }] = outages
  if (
    release !== null &&
    outages.every((outage) => outage.release !== null && outage.deployment === deployment)
  )
    return `Since revision ${release.revision} was registered ${elapsed(release.ageSeconds * 1_000)} ago.`
  const age = elapsed(Math.max(...outages.map(({ seconds }) => seconds)) * 1_000)
  return outages.some(({ hasLasted }) => hasLasted) ? `For ${age}.` : `Only for ${age} so far.`
}

const callsOf = (outages: readonly HandlerOutage[]): string => {
  const kindOf = ({ because, isSlow }: HandlerOutage) =>
    because === 'failed' ? because : isSlow === true ? 'slow' : 'waiting'
  const total = (kind: ReturnType<typeof kindOf>) =>
    outages.reduce((sum, outage) => sum + (kindOf(outage) === kind ? outage.calls : 0), 0)
  const [waiting, failed, slow] = [total('waiting'), total('failed'), total('slow')]
  const clauses = [
    ...(waiting === 0 ? [] : [`${counted(waiting, 'call')} ${agree(waiting, 'waits', 'wait')}`]),
    ...(failed === 0 ? [] : [`${counted(failed, 'call')} ended with an error`]),
    ...(slow === 0 ? [] : [`${counted(slow, 'call')} ${agree(slow, 'is', 'are')} late`]),
  ]
  return `${clauses.join(', and ')}.`
}

const aboutNodes = ({ lifecycle, snapshot }: Observations): readonly string[] => {
  const weakness = describeStoreWeakness(snapshot)
  if (weakness !== null) return [`The nodes can delay calls: ${weakness}.`]
  return lifecycle.state === 'serving' ? ['The nodes are healthy.'] : []
}

/** The outages that severe findings about services name, largest first. */
const reportedOutages = (observations: Observations): readonly OutageReport[] =>
  observations.checks
    .filter(({ check }) => isAboutServices(check))
    .flatMap(listSevereDrafts)
    .filter(({ texts, severity }) => texts.outage !== undefined && compareSeverity(severity, 'high') >= 0)
    .sort((a, b) => b.magnitude - a.magnitude)
    .map(({ texts: { outage = '', impact = '' }, data }) => {
      const text = renderMessage({ summary: outage, impact }, [data], nodeNames(observations.snapshot.nodes))
      return {
        kind: 'service',
        problem: text.summary,
        effect: [text.impact, ...aboutNodes(observations)].join(' ').trim(),
        nodes: [],
        since: null,
      }
    })
