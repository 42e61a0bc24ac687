import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { countOf, elapsed, type Sdk } from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import { callsThat } from '../calls-text.ts'
import { contractNotes, handlerPairs, pairsOf } from './changes.ts'
import { failingNotes } from './failing-pins.ts'
import { forRollback, takenNotes } from './going-back.ts'
import { replayNotes, signalNotes } from './pinned-code.ts'
import { registerRules } from './register-rules.ts'
import {
  isLambdaVersion,
  type RegisterQuestion,
  registerSituation,
  type RegisterSituation,
} from './register-situation.ts'
import { noteUnreadSize } from './registry-size.ts'
import {
  applyAllRules,
  type Consent,
  type DeploymentAnswer,
  generalConsequences,
  rollback,
} from './ruling.ts'
import { lostSettings } from './settings.ts'
import { findShortRetentions } from './unseen-callers.ts'

/** Whether a deployment can be registered. */
export const judgeRegister = (snapshot: Snapshot, question: RegisterQuestion): DeploymentAnswer => {
  const { address, accept } = question
  const situation = registerSituation(snapshot, question)
  const isRollback = accept.includes(rollback)
  const ruling = applyAllRules(
    isRollback ? forRollback(registerRules) : registerRules,
    situation,
    { ...consentOf(situation), ...(!isRollback && doubtAbout(situation)) },
    accept,
  )
  const needless = accept.filter(
    (name) =>
      !generalConsequences.includes(name) && !ruling.accepted.some(({ consequence }) => consequence === name),
  )
  const isCompared = situation.outcome !== undefined && situation.outcome.kind !== 'refused'
  return {
    ...ruling,
    deployment: { id: situation.known?.id ?? null, address },
    notes: [
      ...(isCompared ? needless.map((name) => `--accept ${name} matches no consequence.`) : []),
      ...replayNotes(situation),
      ...(ruling.answer === 'yes' ? failingNotes(situation) : []),
      ...limitNotes(situation),
      ...(ruling.answer === 'yes' ? noteUnreadSize(situation) : []),
      ...takenNotes(situation),
      ...situation.checks.notes,
      ...situation.custom.notes,
      ...situation.services.flatMap((service) => contractNotes(service, situation.sdk)),
      ...(ruling.answer === 'yes' ? [...useNotes(situation), ...untypedNotes(situation)] : []),
      ...callerNotes(situation),
      ...signalNotes(situation),
      ...leftBehindNotes(situation),
    ],
    unused: null,
  }
}

const consentOf = (situation: RegisterSituation): Consent => {
  const { known, outcome, services, usedWithinMs } = situation
  if (known?.signsOfOtherCode.length === 0 && situation.question.force !== true)
    return {
      rule: 'already-registered',
      because: `this address is already registered as ${known.id}, and registering it again changes nothing`,
    }
  const names = shortList(services.flatMap(({ after }) => after?.name ?? []))
  const subject = `this ${outcome?.kind === 'not-tried' ? 'manifest' : 'version'}${names === '' ? '' : ` of ${names}`}`
  const replaced = services.filter(({ before }) => before !== undefined)
  const window = `in the last ${elapsed(usedWithinMs)}`
  const rule = 'nothing-breaks'
  if (replaced.length === 0) return { rule, because: `${subject} replaces no registered service` }
  if (valueOf(situation.snapshot, facts.outcomes) === undefined)
    return { rule, because: `${subject} changes nothing that callers rely on, and resets no setting` }
  return unusedIn(situation).length === replaced.length
    ? {
        rule,
        because: `${subject} breaks no waiting call and resets no setting, but there were no calls to check ${window}`,
      }
    : { rule, because: `${subject} is compatible with all callers ${window}, and resets no setting` }
}

/** Before a rollout, a fixed address still runs the old code. A yes about that code says nothing about the release. */
const doubtAbout = ({ known, question }: RegisterSituation): Partial<Consent> =>
  known?.signsOfOtherCode.length !== 0 ||
  question.isManifestGiven === true ||
  isLambdaVersion(question.address ?? '')
    ? {}
    : {
        because: `the new version may not have been seen (show it with --manifest URL), because this address serves the manifest that is already registered as ${known.id}`,
        steps: [
          'If the old code still runs there, start a copy of the new code, and ask again with --manifest URL.',
        ],
      }

/** The replaced services without a recent call. */
const unusedIn = ({ services, uses }: RegisterSituation): readonly string[] =>
  services.flatMap(({ name, before }) =>
    before?.handlers.every((one) => countOf(uses.get(`${name}/${one.name}`) ?? []) === 0) === true
      ? name
      : [],
  )

/** Where a yes rests on few calls, or on none. */
const useNotes = (situation: RegisterSituation): readonly string[] => {
  const { breaking, usedWithinMs, snapshot } = situation
  if (valueOf(snapshot, facts.outcomes) === undefined)
    return valueOf(snapshot, facts.adminApi)?.partitionsAnswer === true
      ? ['All partitions answer, but the calls could not be read.']
      : []
  const unused = unusedIn(situation)
  const affected = new Set(breaking.flatMap(({ targets }) => targets))
  const forgotten = [...findShortRetentions(situation)]
    .filter(([target, ms]) => ms > 0 && affected.has(target))
    .map(
      ([target, ms]) =>
        `Restate retains the ended calls of ${target} for ${elapsed(ms)}, so earlier callers were not seen.`,
    )
  return [
    ...(unused.length === 0
      ? []
      : [`No call of ${shortList(unused)} was seen in the last ${elapsed(usedWithinMs)}.`]),
    ...forgotten,
  ]
}

const untypedNotes = ({ services, uses, waiting }: RegisterSituation): readonly string[] => {
  const untyped = services
    .flatMap(handlerPairs)
    .filter(
      ({ before, after }) => before?.input === null && after?.input === null && after.inputType !== null,
    )
    .map(({ name }) => name)
    .filter((name) => waiting.has(name) || (uses.get(name) ?? []).length > 0)
  return untyped.length === 0
    ? []
    : [`The inputs of ${shortList(untyped)} have no schema, and were not compared.`]
}

/** What the answer does not cover. */
const limitNotes = ({ outcome, known, question, sdk }: RegisterSituation): readonly string[] => {
  const { address, force = false } = question
  const isImmutable = isLambdaVersion(address ?? '')
  if (outcome?.kind === 'not-tried')
    return ['Restate has not seen the endpoint. Ask again with its address once it runs.']
  if (outcome?.kind === 'new' && address?.startsWith('arn:') === true && !isImmutable)
    return ['The code behind this ARN can change while calls are pinned to it. Prefer the ARN of a version.']
  if (known === undefined || known.unread !== null || known.superseded.length > 0) return []
  const isSame = known.signsOfOtherCode.length === 0
  return [
    ...(force ? [`Overwrites ${known.id}.`] : []),
    ...(isSame && !isImmutable && known.pinned.length === 0
      ? ['The manifest is unchanged, but the code can still differ.']
      : []),
    ...(force ? [] : forceNotes(outcome, sdk)),
    ...(outcome?.kind === 'known' && outcome.isReached === true
      ? []
      : ['Restate does not contact a known address, so it is not known whether it can reach this one.']),
  ]
}

/** What a registration that Restate ignores would do if it were forced. */
const forceNotes = (outcome: RegisterSituation['outcome'], sdk: Sdk): readonly string[] => {
  if (outcome?.kind !== 'known' || 'unread' in outcome.manifest)
    return ['With --force, Restate would reset what was set on the server.']
  return pairsOf(outcome.registered.services, outcome.manifest.services)
    .flatMap((service) => lostSettings(service, sdk))
    .map(({ reason }) => `With --force, ${reason}.`)
}

/** Calls that continue on the old code can still start calls, which run on the new code. */
const callerNotes = ({ services, removed, open, known }: RegisterSituation): readonly string[] => {
  const names = new Set(services.map(({ name }) => name))
  const pinned = open.filter(({ service, deployment }) => deployment !== null && names.has(service))
  return removed.size === 0 || pinned.length === 0 || known !== undefined
    ? []
    : [`${callsThat(countOf(pinned), 'continue')} on older code, which may call ${shortList([...removed])}.`]
}

/** The services that shared a deployment with the new ones, and are not part of this one. */
const leftBehindNotes = ({ services, latest }: RegisterSituation): readonly string[] => {
  const names = new Set(services.map(({ name }) => name))
  const replaced = new Set(latest.filter(({ name }) => names.has(name)).map(({ deployment }) => deployment))
  const left = latest.filter(({ name, deployment }) => replaced.has(deployment) && !names.has(name))
  return [...Map.groupBy(left, ({ deployment }) => deployment)].map(
    ([id, own]) =>
      `${id} must keep running for ${shortList(own.map(({ name }) => name))}, which this version lacks.`,
  )
}
