import {
  type ActionText,
  agree,
  compareText,
  counted,
  facts,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import {
  actionsFor,
  errorCodes,
  handlerKey,
  isReplayed,
  noteOnAlikeSteps,
  toAction,
} from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import { moveSteps } from './move-steps.ts'
import { leftReplay, type Replayed } from './outcome.ts'
import type { ReplayResults } from './replay-calls.ts'
import type { ReplayGroup, ReplayReport, ReplayVerdict } from './replay-report.ts'

type Summary = Pick<
  ReplayReport,
  'verdict' | 'because' | 'calls' | 'noStepExecuted' | 'groups' | 'error' | 'notes' | 'nextSteps'
>

interface ReplayScope {
  readonly snapshot: Snapshot
  readonly deployment: string | undefined
  readonly hasServices: boolean
  readonly repeatWith: readonly string[]
}

/** The verdict, the groups of calls, and what to do. */
export const summarizeReplays = (results: ReplayResults, asked: ReplayScope): Summary => {
  const { open, replayed, error } = results
  const having = (wanted: ReplayVerdict) => replayed.filter(({ outcome }) => outcome.verdict === wanted)
  const calls = {
    open,
    fit: having('fits').length,
    doNotFit: having('does-not-fit').length,
    unknown: having('unknown').length,
    leftOut: open - replayed.length,
  }
  const isUnknown = calls.unknown > 0 || error !== null
  const verdict = calls.doNotFit > 0 ? 'does-not-fit' : isUnknown ? 'unknown' : 'fits'
  const groups = groupsOf(replayed)
  const lacking = lackingServices(results, asked)
  const { deployment } = asked
  const fitting = having('fits').map(({ call }) => call)
  const moves = deployment === undefined ? [] : moveSteps({ ...asked, deployment }, fitting)
  return {
    verdict,
    because: headline(verdict, calls, subjectOf(results, asked), lacking.length > 0),
    calls,
    noStepExecuted: replayed.some(({ outcome }) => outcome === leftReplay)
      ? false
      : isUntested(results)
        ? null
        : true,
    groups,
    error,
    notes: [
      ...(replayed.some(wasSent) ? [otherCodeRan] : []),
      ...(calls.fit > 0 ? [noteOnAlikeSteps] : []),
      ...pinnedNotes(having('does-not-fit')),
      ...(lacking.length === 0
        ? []
        : [
            `The copy lacks ${shortList(lacking)} of the same deployment, whose calls were not replayed. Use --deployment to include them.`,
          ]),
      ...notesOf(results),
    ],
    nextSteps: [
      ...(error === null ? [] : actionsFor(error)),
      ...[...adviceFor(groups), ...moves].map(toAction),
    ],
  }
}

export const otherCodeRan = 'Code outside of steps has run in the copy, with the payloads of real calls.'

const unsent: readonly ReplayGroup['cause'][] = ['handler-gone', 'protocol', 'journal-unread', 'not-replayed']

const wasSent = ({ outcome }: Replayed): boolean => !unsent.includes(outcome.cause)

const pinnedNotes = (misfits: readonly Replayed[]): readonly string[] => {
  const ids = [...new Set(misfits.map(({ call }) => call.deployment))].sort(compareText)
  const subject = agree(
    misfits.length,
    'The call that cannot continue is',
    'The calls that cannot continue are',
  )
  return ids.length === 0
    ? []
    : [`${subject} pinned to ${shortList(ids)}, and safe as long as the original code runs there.`]
}

/** By default, only the services of the copy are selected. These are registered together with them. */
const lackingServices = (
  { manifest }: ReplayResults,
  { snapshot, deployment, hasServices }: ReplayScope,
): readonly string[] => {
  if (hasServices || deployment !== undefined) return []
  const offered = new Set(manifest?.services.map(({ name }) => name))
  const together = (valueOf(snapshot, facts.deployments) ?? []).flatMap(({ services }) =>
    services.some((name) => offered.has(name)) ? services : [],
  )
  return [...new Set(together).difference(offered)].sort(compareText)
}

const order: readonly ReplayVerdict[] = ['does-not-fit', 'unknown', 'fits']

const groupsOf = (replayed: readonly Replayed[]): readonly ReplayGroup[] =>
  [...Map.groupBy(replayed, ({ call, outcome }) => `${handlerKey(call)}/${outcome.reason}`).values()]
    .flatMap((alike) =>
      alike.slice(0, 1).map(({ call: { service, handler }, outcome }) => ({
        service,
        handler,
        ...outcome,
        calls: alike.map(({ call }) => call.id).sort(compareText),
      })),
    )
    .sort(
      (a, b) =>
        order.indexOf(a.verdict) - order.indexOf(b.verdict) ||
        b.calls.length - a.calls.length ||
        compareText(handlerKey(a), handlerKey(b)) ||
        (a.step ?? 0) - (b.step ?? 0),
    )

/** Whose calls were looked for. A pass without calls names it, because the copy may be of another service. */
const subjectOf = ({ manifest }: ReplayResults, { deployment, hasServices }: ReplayScope): string => {
  if (hasServices) return 'the selected services'
  const offered = manifest?.services.map(({ name }) => name) ?? []
  return deployment ?? (offered.length === 0 ? 'this code' : shortList(offered))
}

const headline = (
  verdict: ReplayVerdict,
  calls: Summary['calls'],
  subject: string,
  isPartial: boolean,
): string => {
  const { open, fit, doNotFit, unknown, leftOut } = calls
  const count =
    leftOut === 0
      ? counted(open, 'open call')
      : `${counted(open - leftOut, 'call')} in a sample of ${open} open calls`
  const all = isPartial ? `${count} of ${subject}` : count
  if (verdict === 'does-not-fit') return `${doNotFit} of ${all} cannot continue on this code`
  if (verdict === 'unknown')
    return `It is not known whether ${unknown === 0 ? 'the open calls' : `${unknown} of ${all}`} can continue on this code`
  if (open === 0) return `There are no open calls of ${subject} to replay`
  return `${agree(fit, 'The', 'All')} ${all} can continue on this code`
}

const isUntested = ({ manifest, replayed, error }: ReplayResults): boolean =>
  manifest !== null &&
  !isReplayed(manifest.sdk) &&
  replayed.length > 0 &&
  error?.code !== errorCodes.sdkNotTestedForReplays

const notesOf = (results: ReplayResults): readonly string[] => {
  const { open, unlisted, replayed } = results
  const sample =
    unlisted > 0
      ? `The steps of ${counted(unlisted, 'call')} were not compared with those in the sample. Use --service or --deployment to select fewer calls.`
      : 'The sample has every distinct sequence of steps. Use --limit to replay more calls.'
  return [
    ...(open > replayed.length ? [sample] : []),
    ...(isUntested(results)
      ? ['The SDK of the copy is not tested. It may have executed steps, and the results may be wrong.']
      : []),
  ]
}

const advice: readonly (readonly [causes: readonly ReplayGroup['cause'][], text: string])[] = [
  [
    ['throws', 'fails'],
    'See the errors in the log of the copy. Their texts are not shown here, because they can contain payloads.',
  ],
  [
    ['differs', 'waits', 'fails', 'handler-gone', 'protocol'],
    'Change the code so that it repeats the recorded steps, or let these calls end on the code that they started on.',
  ],
  [
    ['no-answer'],
    'See in the log of the copy why it did not respond. If it is only slow, increase --rpc-timeout.',
  ],
  [['timed-out'], 'Increase --timeout, or select fewer calls.'],
]

const adviceFor = (groups: readonly ReplayGroup[]): readonly ActionText[] =>
  advice.flatMap(([causes, text]) => (groups.some(({ cause }) => causes.includes(cause)) ? text : []))
