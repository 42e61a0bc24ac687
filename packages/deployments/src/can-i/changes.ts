import { isDeepStrictEqual } from 'node:util'
import {
  type HandlerContract,
  type Manifest,
  type Sdk,
  type ServiceContract,
  timeSettings,
} from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import { assumptionText, inputChange, outputChange } from './bodies.ts'
import { serviceSettingNotes, timeText, spellSetting } from './settings.ts'

/** Two revisions of a service or a handler. One of them is missing if it is added or removed. */
export interface Pair<T> {
  readonly name: string
  readonly before: T | undefined
  readonly after: T | undefined
}

export const pairsOf = <T extends { readonly name: string }>(
  before: readonly T[],
  after: readonly T[],
): readonly Pair<T>[] => {
  const byName = (all: readonly T[]) => new Map(all.map((one) => [one.name, one]))
  const [old, next] = [byName(before), byName(after)]
  return [...new Set([...old.keys(), ...next.keys()])].map((name) => ({
    name,
    before: old.get(name),
    after: next.get(name),
  }))
}

/** The handlers of both revisions, with names such as `Cart/add`. */
export const handlerPairs = ({
  name,
  before,
  after,
}: Pair<ServiceContract>): readonly Pair<HandlerContract>[] =>
  pairsOf(before?.handlers ?? [], after?.handlers ?? []).map((pair) => ({
    ...pair,
    name: `${name}/${pair.name}`,
  }))

/** Clauses that show that an endpoint runs other code than when it was registered. Settings do not, because the server can change them. */
export const signsOfOtherCode = (registered: Manifest, now: Manifest): readonly string[] => [
  ...changedServices(registered, now),
  ...changedSchemas(registered, now),
  ...(registered.sdk === null || now.sdk === null || registered.sdk === now.sdk
    ? []
    : [`its SDK is ${now.sdk} instead of ${registered.sdk}`]),
  ...(registered.minProtocol === now.minProtocol && registered.maxProtocol === now.maxProtocol
    ? []
    : ['it supports other protocol versions']),
]

/** Clauses about the differences that change calls. Restate does not validate calls against schemas, so these are left out. */
export const changedServices = (registered: Manifest, now: Manifest): readonly string[] =>
  pairsOf(registered.services, now.services).flatMap((service) => {
    const { name, before, after } = service
    if (before === undefined || after === undefined)
      return `${name} is ${after === undefined ? 'gone' : 'new'}`
    return before.kind === after.kind
      ? handlerPairs(service).flatMap(signOfHandler)
      : `${name} has another type`
  })

const signOfHandler = ({ name, before, after }: Pair<HandlerContract>): readonly string[] => {
  if (before === undefined || after === undefined)
    return [`${name} is ${after === undefined ? 'gone' : 'new'}`]
  if (before.kind !== after.kind) return [`${name} has another type`]
  if (!isDeepStrictEqual(before.retries, after.retries)) return [`${name} has another retry policy`]
  if (before.inputType !== after.inputType || before.outputType !== after.outputType)
    return [`${name} has another content type`]
  return []
}

/** The handlers that only differ in a schema. A generated default makes it differ between two processes with the same code. */
const changedSchemas = (registered: Manifest, now: Manifest): readonly string[] =>
  pairsOf(registered.services, now.services)
    .filter(({ before, after }) => before?.kind === after?.kind)
    .flatMap(handlerPairs)
    .filter((pair) => signOfHandler(pair).length === 0)
    .filter(
      ({ before, after }) =>
        !isDeepStrictEqual([before?.input, before?.output], [after?.input, after?.output]),
    )
    .map(({ name }) => `${name} has another schema`)

/** Sentences about what changes for the callers of a service. */
export const contractNotes = (service: Pair<ServiceContract>, sdk: Sdk): readonly string[] => {
  const { name, before, after } = service
  if (before === undefined || after === undefined)
    return [`${after === undefined ? 'Removes' : 'Adds'} the service ${name}.`]
  const handlers = handlerPairs(service)
  const added = handlers.filter((pair) => pair.before === undefined).map((pair) => pair.name)
  return [
    ...handlers.flatMap((pair) => {
      if (pair.before === undefined) return []
      if (pair.after === undefined) return `Removes ${pair.name}: new calls to it will fail.`
      return [
        ...schemaNotes(pair.name, pair.before, pair.after, sdk),
        ...optionNotes(pair.name, pair.before, pair.after, before.isPublic === after.isPublic),
      ]
    }),
    ...(added.length === 0 ? [] : [`Adds ${added.join(', ')}.`]),
    ...serviceSettingNotes(before, after),
  ]
}

const schemaNotes = (
  target: string,
  before: HandlerContract,
  after: HandlerContract,
  sdk: Sdk,
): readonly string[] =>
  (['input', 'output'] as const).flatMap((side) => {
    const [from, to] = [before[`${side}Type`], after[`${side}Type`]]
    if (from !== to) return `The ${side} of ${target} changes from ${from ?? 'none'} to ${to ?? 'none'}.`
    if (isDeepStrictEqual(before[side], after[side])) return []
    const change = (side === 'input' ? inputChange : outputChange)(before, after, sdk)
    const subject = `The ${side} schema of ${target}`
    if (change.verdict === 'compatible') return [`${subject} changes.`, ...assumptionText(change)].join(' ')
    return `${subject} ${change.verdict === 'breaking' ? 'is incompatible' : 'was not compared'}: ${shortList(change.clauses)}.`
  })

/** Only code can set the options of a handler, so a change is not a reset. */
const optionNotes = (
  target: string,
  before: HandlerContract,
  after: HandlerContract,
  serviceKeepsAccess: boolean,
): readonly string[] => [
  ...(before.kind === after.kind ? [] : [`${target} changes from ${before.kind} to ${after.kind}.`]),
  ...(serviceKeepsAccess && before.isPublic !== after.isPublic
    ? [`${target} becomes ${after.isPublic ? 'public' : 'private'}.`]
    : []),
  ...timeSettings.flatMap((setting) => {
    const [from, to] = [before.times[setting], after.times[setting]]
    // Restate shows 0 for all handlers of an endpoint without streaming.
    if (from === to || (setting === 'inactivity-timeout' && (from === 0 || to === 0))) return []
    const text = (ms: number | undefined) => (ms === undefined ? 'that of its service' : timeText(ms))
    return `The ${spellSetting(setting)} of ${target} changes from ${text(from)} to ${text(to)}.`
  }),
]
