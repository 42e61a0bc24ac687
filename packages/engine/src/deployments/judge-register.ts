import type { Snapshot } from '@restate-preflight/core'
import { isLambdaVersion } from '@restate-preflight/core/host'
import { callsThat, countOf, shortList } from './calls-text.ts'
import { changeNotes, pairsOf } from './changes.ts'
import type { Judged } from './judged.ts'
import { registerRules } from './register-rules.ts'
import { type Known, type RegisterSituation, registerSituation } from './register-situation.ts'
import { applyRules, type Consent } from './ruling.ts'
import { lostSettings } from './settings.ts'

export interface RegisterQuestion {
  readonly step: 'register'
  /** The URL or ARN without secrets; null for a manifest alone. */
  readonly address: string | null
  /** The names of the consequences that do not prevent a yes. */
  readonly accept: readonly string[]
}

/** Whether a deployment can be registered. */
export const judgeRegister = (snapshot: Snapshot, { address, accept }: RegisterQuestion): Judged => {
  const situation = registerSituation(snapshot, address)
  const ruling = applyRules(registerRules, situation, consentOf(situation), accept)
  const waiting = (target: string) => countOf(situation.waiting.get(target) ?? [])
  const needless = accept.filter((name) => !ruling.accepted.some(({ consequence }) => consequence === name))
  const isCompared = situation.outcome !== undefined && situation.outcome.kind !== 'refused'
  return {
    ...ruling,
    deployment: { id: situation.known?.id ?? null, address },
    notes: [
      ...(isCompared ? needless.map((name) => `--accept ${name} matches no consequence.`) : []),
      ...limitNotes(situation, address),
      ...situation.services.flatMap((service) => changeNotes(service, waiting)),
      ...callerNotes(situation),
      ...leftBehindNotes(situation),
    ],
    unused: null,
  }
}

const consentOf = ({ known, outcome, services }: RegisterSituation): Consent => {
  if (known?.signsOfOtherCode.length === 0)
    return {
      rule: 'already-registered',
      because: `this address is already registered as ${known.id}, and registering it again changes nothing`,
    }
  const names = shortList(services.flatMap(({ after }) => after?.name ?? []))
  const subject = `this ${outcome?.kind === 'not-tried' ? 'manifest' : 'version'}${names === '' ? '' : ` of ${names}`}`
  return {
    rule: 'nothing-breaks',
    because: `${subject} removes no handler that is needed, and resets no setting`,
  }
}

/** What the answer does not cover. */
const limitNotes = ({ outcome, known }: RegisterSituation, address: string | null): readonly string[] => {
  const isImmutable = isLambdaVersion(address ?? '')
  if (outcome?.kind === 'not-tried')
    return ['Restate has not seen the endpoint. Ask again with its address once it runs.']
  if (outcome?.kind === 'new' && address?.startsWith('arn:') === true && !isImmutable)
    return ['The code behind this ARN can change while calls are pinned to it. Prefer the ARN of a version.']
  if (known === undefined || known.unread !== null || known.superseded.length > 0) return []
  return [
    ...(known.signsOfOtherCode.length > 0
      ? [
          `The code has changed since it was registered as ${known.id}. Restate only notices this with --force.`,
        ]
      : [...(isImmutable ? [] : [sameManifestNote(known)]), ...forceNotes(outcome)]),
    'Restate does not contact a known address, so it is not known whether it can reach this one.',
  ]
}

const sameManifestNote = ({ pinned }: Known): string =>
  pinned.length === 0
    ? 'The manifest is unchanged, but the code can still differ.'
    : `The manifest is unchanged, but the code can still differ, and ${callsThat(countOf(pinned), 'are')} pinned to it.`

/** What a registration that changes nothing would do if it were forced. */
const forceNotes = (outcome: RegisterSituation['outcome']): readonly string[] => {
  if (outcome?.kind !== 'known' || 'unread' in outcome.manifest)
    return ['With --force, Restate would reset what was set on the server.']
  return pairsOf(outcome.registered.services, outcome.manifest.services)
    .flatMap(lostSettings)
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
