import { agree, counted, facts, list, valueOf } from '@restate-preflight/core'
import { noteOnChangedSteps } from '@restate-preflight/core/helpers'
import { countOf, isReplayed, noteOnAlikeSteps } from '@restate-preflight/core/host'
import type { OpenCalls } from '@restate-preflight/core/model'
import { shortList } from '@restate-preflight/engine/parts'
import type { ReplayReport } from '../replay/replay-report.ts'
import { otherCodeRan } from '../replay/summary.ts'
import { replayFact } from '../replay/with-replay.ts'
import { callsThat, handlerNames, oldestOf } from '../calls-text.ts'
import { failingPins, workingPins } from './failing-pins.ts'
import { errorsOf, isLambdaVersion, type RegisterSituation } from './register-situation.ts'
import { type DeploymentRule, type Objection, shortCalls, unreadObjection } from './ruling.ts'
import { areShort, shortSeconds } from './short-calls.ts'

// At a known address, pinned calls continue on whatever code runs there. Only a replay shows whether they can.

type Objections = DeploymentRule<RegisterSituation>['objections']

const newAddress = 'Restore the old code at this address, and register the new code at a new one.'
const keepOldCode =
  'Keep the old code at this address until these calls have ended, or give the new code a new address.'
const waitForCalls = 'Wait for these calls with --wait, or give the new code a new address.'
const replayFirst = 'To test the calls, start a copy of the new code, and ask again with --replay-on URL.'

export const replayFails: Objections = (situation) => fromReplay(situation, 'does-not-fit')

export const codeChanged: Objections = (situation) => {
  const { known } = situation
  if (known === undefined || known.signsOfOtherCode.length === 0 || known.pinned.length === 0) return []
  const replay = replayOf(situation)
  if (replay !== undefined && replay.verdict !== 'unknown') return []
  const { id, signsOfOtherCode } = known
  return exceptShortCalls(situation, (pinned) => [
    {
      reason: `the code at this address ${situation.question.isManifestGiven === true ? 'would change' : 'has changed'}, and ${callsThat(countOf(pinned), 'are')} pinned to it`,
      details: [
        `Since it was registered as ${id}, ${shortList(signsOfOtherCode)}.`,
        `Calls of ${handlerNames(pinned)} replay their journals on the new code. The oldest started ${oldestOf(pinned)} ago.`,
        noteOnChangedSteps,
      ],
      consequence: `changed-code:${id}`,
      steps: [stepAround(situation), ...(replay === undefined ? replaySteps(situation) : [])],
    },
  ])
}

export const codeUnknown: Objections = (situation) => {
  const { known, snapshot, question } = situation
  if (replayOf(situation) !== undefined) {
    const objections = fromReplay(situation, 'unknown')
    return objections.length === 0 ? [] : exceptShortCalls(situation, () => objections)
  }
  if (known === undefined || known.signsOfOtherCode.length > 0 || isLambdaVersion(question.address ?? ''))
    return []
  const { id } = known
  const consequence = `changed-code:${id}` as const
  if (known.pinned.length === 0)
    return errorsOf(snapshot, facts.invocations).map((error) => ({
      ...unreadObjection('the open calls', error),
      consequence,
    }))
  return exceptShortCalls(situation, (pinned) => [
    {
      reason: `${callsThat(countOf(pinned), 'are')} pinned to this address, and a manifest does not show whether its code has changed`,
      details: [
        `It is already registered as ${id}, with open calls of ${handlerNames(pinned)}.`,
        noteOnChangedSteps,
      ],
      consequence,
      steps: [...(isReplayed(situation.sdkHeader) ? [] : [waitForCalls]), ...replaySteps(situation)],
    },
  ])
}

/** What the answer says about a replay that does not object. */
export const replayNotes = ({ snapshot, outcome }: RegisterSituation): readonly string[] => {
  const replay = valueOf(snapshot, replayFact)
  if (replay === null && outcome?.kind === 'new')
    return ['Nothing was replayed, because open calls stay on their deployments.']
  if (replay === null && outcome?.kind === 'not-tried')
    return ['Nothing was replayed, because a manifest alone does not name a deployment.']
  return replay?.verdict === 'fits' ? [`${replay.because}.`, ...limitsOf(replay)] : []
}

/** A workflow stays on its deployment, but each call to one of its shared handlers runs on the latest. */
export const signalNotes = ({ services, open, known, sdkHeader }: RegisterSituation): readonly string[] =>
  services.flatMap(({ name, before, after }) => {
    const main = before?.handlers.find(({ kind }) => kind === 'workflow')?.name
    const count = countOf(
      open.filter(
        ({ service, handler, deployment }) =>
          service === name && handler === main && deployment !== null && deployment !== known?.id,
      ),
    )
    if (count === 0 || after?.handlers.some(({ kind }) => kind === 'shared') !== true) return []
    const test = isReplayed(sdkHeader)
      ? ` To find a renamed promise, start a copy of the new code, and run: restate-preflight replay URL --service ${name}`
      : ''
    return `${callsThat(count, 'stay', `open ${name} workflow`)} on older code, but ${agree(count, 'its', 'their')} signals reach the new code, so keep the names of the promises.${test}`
  })

/** The objections to the working calls that `--accept short-calls` leaves, and one for the calls that it accepts. */
const exceptShortCalls = (
  situation: RegisterSituation,
  objectTo: (pinned: readonly OpenCalls[]) => readonly Objection[],
): readonly Objection[] => {
  const { known, question, snapshot } = situation
  const failing = failingPins(situation)
  const pinned = workingPins(known?.pinned ?? [], failing)
  if (failing.length > 0 && pinned.length === 0) return []
  const { short, long } = Object.groupBy(pinned, (calls) =>
    areShort(calls, snapshot, failing) ? 'short' : 'long',
  )
  if (short === undefined) return objectTo(pinned)
  const usually = `Calls of ${handlerNames(short)} usually end within ${shortSeconds} s.`
  if (!question.accept.includes(shortCalls)) {
    const step = `${usually} To accept the risk for such calls in every release, add --accept ${shortCalls}`
    return objectTo(pinned).map((one) => ({ ...one, steps: [...(one.steps ?? []), step] }))
  }
  return [
    ...(long === undefined ? [] : objectTo(long)),
    {
      // Screens show only the reason of an accepted objection, and add its period.
      reason: `short calls that are open during the rollout continue on the new code. ${noteOnChangedSteps.slice(0, -1)}`,
      details: [usually],
      consequence: shortCalls,
    },
  ]
}

/** Nothing for an SDK without replays. */
const replaySteps = ({ sdk: { name, replayed }, sdkHeader }: RegisterSituation): readonly string[] => {
  if (isReplayed(sdkHeader)) return [replayFirst]
  return replayed.length === 0
    ? []
    : [
        `To test the calls with --replay-on URL, the new code needs one of these versions of the ${name} SDK: ${list(replayed)}.`,
      ]
}

/** If the question is about a copy, the old code may still run at the address. */
const stepAround = ({ question }: RegisterSituation): string =>
  question.isManifestGiven === true ? keepOldCode : newAddress

const replayOf = ({ snapshot }: RegisterSituation): ReplayReport | undefined =>
  valueOf(snapshot, replayFact) ?? undefined

const maxGroups = 5

const fromReplay = (situation: RegisterSituation, verdict: ReplayReport['verdict']): readonly Objection[] => {
  const replay = replayOf(situation)
  if (replay?.verdict !== verdict || situation.known === undefined) return []
  const { because, error, nextSteps } = replay
  const groups = replay.groups.filter((group) => group.verdict !== 'fits')
  const left = groups.length - maxGroups
  return [
    {
      reason: because.replace(/^It /, 'it '),
      details: [
        ...(error === null ? [] : [`${error.code}: ${error.message}`]),
        ...groups
          .slice(0, maxGroups)
          .map(
            ({ service, handler, calls, reason }) =>
              `${service}/${handler}, ${counted(calls.length, 'call')}: ${reason}.`,
          ),
        ...(left > 0 ? [`The command replay shows ${counted(left, 'more group')}.`] : []),
        ...limitsOf(replay),
      ],
      consequence: `changed-code:${situation.known.id}`,
      ...(error !== null && { error }),
      steps: verdict === 'unknown' ? nextSteps : [stepAround(situation)],
    },
  ]
}

const limitsOf = ({ noStepExecuted, notes }: ReplayReport): readonly string[] => [
  ...notes.filter((note) => note === otherCodeRan || note === noteOnAlikeSteps),
  ...(noStepExecuted === true ? [] : ['The SDK of the copy is not tested, and may have executed steps.']),
]
