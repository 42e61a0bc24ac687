import type { HandlerContract, Sdk, ServiceContract } from '@restate-preflight/core/host'
import { durationSteps, type HandlerOutcomes, type OpenCalls } from '@restate-preflight/core/model'
import { shortList } from '@restate-preflight/engine/parts'
import { assumptionText, inputChange, outputChange } from './bodies.ts'
import { handlerPairs, type Pair } from './changes.ts'
import type { Consequence } from './ruling.ts'
import type { SchemaChange } from './schemas/compare.ts'
import { builtInMs, timeText, spellSetting } from './settings.ts'
import type { Use } from './uses.ts'

/** A change that breaks calls, if there are any of the kinds that it affects. */
export interface BreakingChange {
  readonly consequence: Consequence
  /** The handlers that it affects, for example `Cart/add`. */
  readonly targets: readonly string[]
  /** A clause: `this version removes Cart/expire`. */
  readonly change: string
  /** Sentences about what differs, and what happens to the calls. */
  readonly details: readonly string[]
  readonly step: string
  readonly affects: (caller: Use) => boolean
  /** Whether it affects calls that Restate has accepted, and that have not started yet. */
  readonly affectsWaiting: boolean
  /** Set if it is not known whether the change breaks these calls. */
  readonly isUncertain?: boolean
}

/** The calls of one service. Some changes only harm calls that take long. */
export interface ServiceCalls {
  readonly open: readonly OpenCalls[]
  readonly ended: readonly HandlerOutcomes[]
  /** The SDK of the new code, and those of the services that can call it. */
  readonly sdk: Sdk
  readonly callerSdks: ReadonlyMap<string | null, Sdk>
}

/** What can break the callers of a service. `docs/reference/register.md` has the same decisions as a table. */
export const breakingChanges = (
  service: Pair<ServiceContract>,
  calls: ServiceCalls,
): readonly BreakingChange[] => {
  const { before: old, after: next } = service
  if (old === undefined) return []
  const handlers = handlerPairs(service)
  const removals = handlers.filter(({ after }) => after === undefined).map(({ name }) => removal(name))
  if (next === undefined) return removals
  const kept = handlers.flatMap(({ name, before, after }): readonly KeptHandler[] =>
    before === undefined || after === undefined ? [] : [{ target: name, before, after, old, next, calls }],
  )
  if (old.kind !== next.kind) return [...removals, otherServiceType(old, next, kept)]
  return [
    ...removals,
    ...lostAccess(old, next, kept),
    ...kept.flatMap((handler) =>
      [otherInput, otherOutput, otherHandlerType, shorterRetention, shorterTimeouts].flatMap((of) =>
        of(handler),
      ),
    ),
  ]
}

/** A handler that both revisions have. `old` and `next` are those of its service. */
interface KeptHandler {
  readonly target: string
  readonly before: HandlerContract
  readonly after: HandlerContract
  readonly old: ServiceContract
  readonly next: ServiceContract
  readonly calls: ServiceCalls
}

type HandlerChanges = (handler: KeptHandler) => readonly BreakingChange[]

const allCallers = (): boolean => true
const clients = ({ kind }: Use): boolean => kind === 'ingress'
const allButSubscriptions = ({ kind }: Use): boolean => kind !== 'subscription'

/** Waiting calls and subscriptions have their own rules. */
const removal = (target: string): BreakingChange => ({
  consequence: `removed:${target}`,
  targets: [target],
  change: `this version removes ${target}`,
  details: ['The ingress would reject new calls, and services would get stuck in theirs.'],
  step: `Keep ${target} until its callers no longer use it.`,
  affects: allButSubscriptions,
  affectsWaiting: false,
})

const otherServiceType = (
  old: ServiceContract,
  next: ServiceContract,
  kept: readonly KeptHandler[],
): BreakingChange => ({
  consequence: `type:${old.name}`,
  targets: kept.map(({ target }) => target),
  change: typeChangeText(old, next, 'changes'),
  details: ['The type decides whether a call has a key, and what the key means.'],
  step: 'Keep the type, or give the service a new name.',
  affects: allCallers,
  affectsWaiting: true,
})

/** `Cart changes from a virtual object to a service`. */
export const typeChangeText = (old: ServiceContract, next: ServiceContract, verb: string): string =>
  `${old.name} ${verb} from a ${old.kind.replace('-', ' ')} to a ${next.kind.replace('-', ' ')}`

const lostAccess = (
  old: ServiceContract,
  next: ServiceContract,
  kept: readonly KeptHandler[],
): readonly BreakingChange[] => {
  const hidden = kept
    .filter(({ before, after }) => before.isPublic && !after.isPublic)
    .map(({ target }) => target)
  const of = (subject: string, targets: readonly string[]): BreakingChange => ({
    consequence: `private:${subject}`,
    targets,
    change: `${subject} becomes private`,
    details: ['The ingress would reject its calls.'],
    step: `Keep ${subject} public until no client calls it.`,
    affects: clients,
    affectsWaiting: false,
  })
  return old.isPublic && !next.isPublic
    ? [of(old.name, hidden)]
    : hidden.map((target) => of(target, [target]))
}

const otherInput: HandlerChanges = ({ target, before, after, calls }) => {
  // A handler without input ignores what services and subscriptions send, but the ingress rejects a body.
  const isRead = after.inputType !== null
  return otherBody(target, 'input', inputChange(before, after, calls.sdk), {
    change: `${target} no longer accepts its old input`,
    step: `Accept the old input of ${target} too, or add a handler for the new one.`,
    affects: isRead ? allCallers : clients,
    affectsWaiting: isRead,
  })
}

/** An output that most callers can read still breaks the services whose decoders are strict. */
const otherOutput: HandlerChanges = ({ target, before, after, calls: { sdk, callerSdks } }) => {
  const affecting = (change: SchemaChange, affects: BreakingChange['affects']) =>
    otherBody(target, 'output', change, {
      change: `${target} returns an incompatible output`,
      step: `Keep the old output of ${target}, or add a handler for the new one.`,
      affects,
      affectsWaiting: false,
    })
  const forAll = outputChange(before, after, sdk)
  return [
    ...affecting(forAll, allButSubscriptions),
    ...[...new Set(callerSdks.values())].flatMap((reader) => {
      const change = outputChange(before, after, sdk, reader)
      return change.verdict === forAll.verdict
        ? []
        : affecting(change, ({ name }) => callerSdks.get(name) === reader)
    }),
  ]
}

const otherBody = (
  target: string,
  side: 'input' | 'output',
  compared: SchemaChange,
  effect: Pick<BreakingChange, 'change' | 'step' | 'affects' | 'affectsWaiting'>,
): readonly BreakingChange[] =>
  compared.verdict === 'compatible'
    ? []
    : [
        {
          consequence: `${side}:${target}`,
          targets: [target],
          details: [`In this version, ${shortList(compared.clauses)}.`, ...assumptionText(compared)],
          ...effect,
          ...(compared.verdict === 'not-compared' && {
            isUncertain: true,
            change: `the ${side} of ${target} has a change that cannot be compared`,
            step: `Test the new ${side} of ${target} with its callers.`,
          }),
        },
      ]

/** A handler that stops locking its key rejects no call. One that starts to lock it only harms calls if the key is held for long. */
const otherHandlerType: HandlerChanges = ({ target, before, after, old, calls }) => {
  if (before.kind === after.kind || before.kind === 'exclusive') return []
  const isLocking = (name: string) =>
    old.handlers.some((one) => one.name === name && one.kind === 'exclusive')
  const isKeyHeld = calls.open.some(
    ({ handler, status }) => (status === 'suspended' || status === 'paused') && isLocking(handler),
  )
  return [
    {
      consequence: `type:${target}`,
      targets: [target],
      change: `${target} changes from ${before.kind} to ${after.kind}`,
      details: [
        after.kind === 'exclusive'
          ? 'New calls would wait for their key, even if their caller holds it. Calls that already wait could not write state.'
          : 'Only the workflow handler runs exactly once for each key, and can write state.',
      ],
      step: `Keep the type of ${target}, or add a handler with the new type.`,
      affects: ({ name }) => after.kind !== 'exclusive' || isKeyHeld || name === old.name,
      affectsWaiting: true,
    },
  ]
}

/** The setting that applies to a handler. Only if the handler sets it: those of services have their own rule. */
const timesOf = (
  { before, after, old, next }: KeptHandler,
  setting: 'idempotency-retention' | 'inactivity-timeout' | 'abort-timeout',
) => {
  const fromMs = before.times[setting] ?? old.times[setting] ?? builtInMs[setting]
  const toMs = after.times[setting] ?? next.times[setting] ?? builtInMs[setting]
  return {
    setting,
    fromMs,
    toMs,
    isShortened: before.times[setting] !== after.times[setting] && toMs < fromMs,
  }
}

const shortening = (target: string, { setting, fromMs, toMs }: ReturnType<typeof timesOf>) =>
  ({
    consequence: `${setting}:${target}`,
    targets: [target],
    change: `the ${spellSetting(setting)} of ${target} changes from ${timeText(fromMs)} to ${timeText(toMs)}`,
    step: `Set the ${spellSetting(setting)} of ${target} to ${timeText(fromMs)} in its code.`,
  }) as const

const shorterRetention: HandlerChanges = (handler) => {
  const times = timesOf(handler, 'idempotency-retention')
  const details = ['A call that is repeated after this time would run again, despite its idempotency key.']
  return times.isShortened
    ? [{ ...shortening(handler.target, times), details, affects: allButSubscriptions, affectsWaiting: false }]
    : []
}

/** Restate aborts an attempt after both timeouts. Durations are only known in steps, and include the time in queues and sleeps. */
const shorterTimeouts: HandlerChanges = (handler) => {
  const both = [timesOf(handler, 'inactivity-timeout'), timesOf(handler, 'abort-timeout')] as const
  const limitMs = both[0].toMs + both[1].toMs
  const step = durationSteps.findLastIndex((seconds) => seconds * 1_000 <= limitMs)
  const canTakeLonger = handler.calls.ended.some(
    (ended) => ended.handler === handler.before.name && (ended.slowSuccesses[step] ?? 1) > 0,
  )
  if (!canTakeLonger || limitMs >= both[0].fromMs + both[1].fromMs) return []
  const details = [
    `A step that takes more than ${timeText(limitMs)} would be aborted, and some calls may have taken that long.`,
  ]
  return both
    .filter(({ isShortened }) => isShortened)
    .map((times) => ({
      ...shortening(handler.target, times),
      details,
      affects: allCallers,
      affectsWaiting: true,
    }))
}
