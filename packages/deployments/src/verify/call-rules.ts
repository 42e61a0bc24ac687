/** The rules about the calls of a release. `judge-release.ts` has their order. */
import { agree, counted, preflight } from '@restate-preflight/core'
import { describeStoreWeakness } from '@restate-preflight/core/host'
import type { ReleaseEvidence, ReleaseRule } from './evidence.ts'
import { describeFailingCalls, describeRegression, listHandlerNames } from './release-words.ts'
import { overlapCallsOf } from './rollout.ts'
import { failed, inconclusive, sameRelease } from './rulings.ts'

export const handlerIsBroken: ReleaseRule = (evidence) => {
  const { handlers, verdicts, release } = evidence
  const worse = handlers.filter(({ result }) => result === 'worse')
  const failing = handlers.filter(({ result }) => result === 'failing')
  const broken = verdicts.filter((_, index) => [...worse, ...failing].some((one) => one === handlers[index]))
  if (broken.length === 0 || nodeIsWeak(evidence) !== undefined) return undefined
  return worse.length > 0
    ? failed('does-worse', describeRegression(worse, release), { broken, hasWorked: true })
    : failed('does-not-work', describeFailingCalls(failing), { broken, hasWorked: false })
}

/** A slow node delays the calls of any code, so a rollback would not help. */
export const nodeIsWeak: ReleaseRule = (evidence) => {
  const { verdicts, handlers, snapshot } = evidence
  const broken = verdicts.filter((_, index) => ['worse', 'failing'].includes(handlers[index]?.result ?? ''))
  const areDelayed = broken.every(({ trouble }) =>
    trouble?.groups.every(({ error, state }) => error === undefined && state !== 'behind-failure'),
  )
  const weakness = broken.length > 0 && areDelayed ? describeStoreWeakness(snapshot) : null
  if (weakness === null) return undefined
  return {
    ...inconclusive(evidence, 'undecided', `calls to ${listHandlerNames(broken)} are late, but ${weakness}`),
    steps: [
      {
        text: 'Repair the node, and then verify the release again:',
        command: preflight('status', '--metadata'),
      },
    ],
  }
}

export const errorIsNew: ReleaseRule = (evidence) => {
  const erring = evidence.verdicts.filter(({ doubt }) => doubt?.because === 'new-error')
  if (erring.length === 0) return undefined
  const have = agree(erring.length, 'has a new error', 'have new errors')
  return inconclusive(evidence, 'undecided', `${listHandlerNames(erring)} ${have}`)
}

export const movedCallsFailAgain: ReleaseRule = (evidence) => {
  const unproven = evidence.verdicts.filter(
    ({ provenCalls, inherited }) =>
      provenCalls === 0 && inherited.some(({ resumed }) => resumed === 'failed'),
  )
  if (unproven.length === 0) return undefined
  return inconclusive(
    evidence,
    'undecided',
    `resumed calls to ${listHandlerNames(unproven)} have failed again`,
  )
}

export const fewCallsSucceed: ReleaseRule = (evidence) => {
  const unproven = evidence.verdicts.filter(({ doubt }) => doubt?.because === 'few-succeed')
  if (unproven.length === 0) return undefined
  return inconclusive(
    evidence,
    'undecided',
    `too few calls to ${listHandlerNames(unproven)} have succeeded`,
    ...stepsForRefusals(evidence),
  )
}

export const queueIsInherited: ReleaseRule = (evidence) => {
  const queued = evidence.verdicts.filter(({ rule }) => rule === 'inherited-queue')
  if (queued.length === 0) return undefined
  const because = `calls to ${listHandlerNames(queued)} wait behind a queue from before the release`
  return inconclusive(evidence, 'undecided', because)
}

export const handlerMayDoWorse: ReleaseRule = (evidence) => {
  const { handlers, provenCalls, minCalls } = evidence
  const undecided = handlers.filter(({ result }) => result === 'undecided')
  if (!undecided.some(({ error }) => error !== null || provenCalls >= minCalls)) return undefined
  const because = `${listHandlerNames(undecided)} may do worse, but there are too few calls to be sure`
  return inconclusive(evidence, 'undecided', because, ...stepsForRefusals(evidence))
}

export const firstCallsAreOpen: ReleaseRule = (evidence) => {
  const { aloneSeconds, provenCalls, settledCalls, minCalls } = evidence
  if (aloneSeconds < Infinity || provenCalls >= Math.min(minCalls, settledCalls)) return undefined
  const because = agree(
    minCalls,
    'the first call has not ended',
    `some of the first ${counted(minCalls, 'call')} have not ended`,
  )
  return inconclusive(evidence, 'too-few-calls', because)
}

export const oldCodeMayAnswer: ReleaseRule = (evidence) =>
  evidence.aloneSeconds <= 0
    ? inconclusive(evidence, 'too-few-calls', 'old code may still answer')
    : undefined

export const callsAreTooFew: ReleaseRule = (evidence) => {
  const { verdicts, aloneSeconds, provenCalls: calls, minCalls, smoke, isSuperseded } = evidence
  if (calls >= Math.max(minCalls, 1)) return undefined
  const early = verdicts.reduce((sum, own) => sum + overlapCallsOf(own, aloneSeconds), 0)
  const few =
    calls === 0
      ? 'no call has'
      : `only ${calls} of ${counted(minCalls, 'call')} ${agree(calls, 'has', 'have')}`
  const because =
    early > 0
      ? `${counted(early, 'call')} came during the overlap, and ${few} ended after it`
      : `${few} ended${aloneSeconds === Infinity ? '' : ' after the overlap'}`
  if (smoke !== undefined)
    return {
      ...inconclusive(evidence, 'too-few-calls', because),
      steps: ['Make more calls in the smoke test, or lower --min-calls.'],
    }
  const askForFewer = {
    text: 'If the service gets few calls, ask for fewer:',
    command: preflight(...sameRelease(evidence), '--min-calls', String(calls)),
  }
  return inconclusive(
    evidence,
    'too-few-calls',
    because,
    ...(calls === 0 ? [] : [askForFewer]),
    ...(isSuperseded ? [] : ['To let verify run a smoke test, add it at the end: -- ./smoke-test']),
  )
}

const stepsForRefusals = ({ verdicts }: ReleaseEvidence): readonly string[] =>
  verdicts.some(({ doubt, results }) => doubt?.groups.some((group) => results.get(group) === 'refused'))
    ? [
        'If a 4xx code is intended, add it to the `codes` of its handler under `outages` in the configuration.',
      ]
    : []
