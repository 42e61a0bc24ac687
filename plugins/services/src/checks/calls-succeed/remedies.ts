import type { ActionText, Fact } from '@restate-preflight/core'
import {
  type CallQuery,
  changeCalls,
  describeEnding,
  type HandlerOutage,
  restate,
} from '@restate-preflight/core/helpers'
import type { CallOutcomes, CallPosition, FailingCalls, KeyHolder } from '@restate-preflight/core/model'
import { handlerKey, handlerOf } from '../../calls.ts'
import { type EndingContext, stepsToKill } from '../../endings.ts'
import type { FailureFacts } from '../../failures.ts'
import { asOptional, type Queried } from '../../steps.ts'

/** What helps calls that are late at this position; nothing if the position does not show it. */
export const remedyAt = (position: CallPosition | undefined, isSlow = false): readonly ActionText[] => {
  if (position === undefined) return []
  const { kind, name, resource = '', awaitedCall, dueSeconds = 0 } = position
  const inspecting = (text: string): ActionText =>
    awaitedCall === undefined
      ? `${text}.`
      : { text: `${text}:`, command: restate('invocations', 'describe', awaitedCall) }
  switch (kind) {
    case 'step':
      return [
        'Check what this step calls, and give it a timeout. To repeat the step in calls that hang, restart the service.',
      ]
    case 'code':
      return [
        'Look for code outside of steps that waits without a timeout. To repeat the calls that hang, restart the service.',
      ]
    case 'timer':
      if (dueSeconds <= -overdueSeconds)
        return [
          'Restate has not fired this timer. Check whether the clock of a node has jumped, as on a machine that was suspended.',
        ]
      return [
        name === undefined
          ? 'Check the duration of the sleep in the code. If it is part of a loop, check why the loop does not end.'
          : 'Check why the step that repeats never gets the result that ends its loop, and limit the number of rounds.',
      ]
    case 'signal':
      return [
        `Check that the code that resolves it runs, and uses the same ${name === undefined ? 'ID or name' : 'name'}.`,
      ]
    case 'call':
      return [inspecting('Find out why the call that they wait for does not end')]
    case 'key':
      if (position.holder !== undefined && !isSlow) return remedyForHolder(position.holder, awaitedCall)
      return [
        inspecting(
          'If the queue moves, use more keys or less state. If not, inspect the call that holds the key',
        ),
      ]
    case 'limit':
      return [`Find out why the running calls take long, or raise ${limits[resource] ?? 'this limit'}.`]
    case 'queue':
    case 'retry':
    case 'pause':
      return []
  }
}

/** The queue goes on when the call that holds its key does. */
const remedyForHolder = (holder: KeyHolder, id = ''): readonly ActionText[] =>
  holder.kind === 'signal'
    ? [
        {
          text: 'To free the key, complete what that call waits for. A handler of the same object can only do that if it is shared, because an exclusive one waits for the key too. To inspect the call:',
          command: restate('invocations', 'describe', id),
        },
      ]
    : remedyAt(holder)

/** The clocks of nodes can differ by some seconds. */
const overdueSeconds = 60

const limits: Readonly<Record<string, string>> = {
  'invoker-concurrency': '`worker.invoker.concurrent-invocations-limit`',
  'limit-key-concurrency': 'the concurrency of this rule',
}

type Hanging = Pick<
  HandlerOutage,
  'service' | 'handler' | 'hangingSince' | 'hangingCalls' | 'position' | 'isSlow'
>

/** The last resorts for calls that hang. The calls in a queue behind them are left alone, and start afterwards. */
export const stepsToEndHangs = (
  handlers: readonly Hanging[],
  { invocations, services }: FailureFacts,
  context: EndingContext,
): readonly ActionText[] => {
  const cancels: ActionText[] = []
  const kills: ActionText[] = []
  const cancel = (purpose: string, { selection }: Queried): ActionText => ({
    text: `${purpose}. Callers get an error, and steps are not undone. This ${describeEnding('cancel')}:`,
    command: changeCalls('cancel', selection),
  })
  // A cancellation only reaches a call that waits for Restate, so it may leave a key locked.
  const kill = (calls: Queried): readonly ActionText[] =>
    stepsToKill(`If a key stays locked, and its state may stay half updated`, calls, context)
  const hanging = handlers.flatMap((one) => {
    const calls = chooseHangs(one, invocations.now)
    return calls === undefined ? [] : { one, calls }
  })
  for (const { one, calls } of hanging) {
    cancels.push(cancel(`If ${calls.named} can never end, cancel ${calls.them}`, calls))
    if (handlerOf(services, one)?.kind === 'exclusive') kills.push(...kill(calls))
  }
  const holders = new Map(handlers.flatMap(chooseHolder).map((calls) => [calls.id, calls]))
  for (const calls of kills.length > 0 ? [] : holders.values()) {
    if (calls.isWaiting) cancels.push(cancel(`If that is not possible, cancel ${calls.named}`, calls))
    kills.push(...kill(calls))
  }
  return asOptional([...cancels, ...kills])
}

const chooseHangs = (
  { service, handler, hangingSince: idleSince, hangingCalls: count }: Hanging,
  asOf: string | undefined,
): Queried | undefined => {
  if (idleSince === undefined) return undefined
  const query: CallQuery = {
    places: [{ service, handler }],
    statuses: ['running', 'suspended'],
    idleSince,
    asOf,
  }
  if (count === 1) return { selection: query, query, count, named: 'the call that hangs', them: 'it' }
  const named = `the ${count === undefined ? '' : `${count} `}calls that hang`
  return { selection: query, query, count, named, them: 'them' }
}

/** The call that holds the key of a queue that does not move. */
const chooseHolder = ({
  service,
  position,
  isSlow,
}: Hanging): readonly (Queried & { readonly id: string; readonly isWaiting: boolean })[] => {
  const { kind, awaitedCall: id, holder } = position ?? {}
  if (kind !== 'key' || isSlow === true || id === undefined) return []
  const query = { places: [{ service, ...(holder && { handler: holder.handler }) }] }
  const isWaiting = holder !== undefined && holder.kind !== 'code'
  return [
    { id, isWaiting, selection: { ids: [id] }, query, named: 'the call that holds the key', them: 'it' },
  ]
}

/** Until a call has succeeded, nothing shows whether a handler throws its errors on purpose. */
export const stepForFirstPolls = (
  failing: readonly FailingCalls[],
  outcomes: Fact<CallOutcomes>,
): readonly ActionText[] => {
  if (outcomes.status === 'unavailable') return []
  const proven = new Set(
    outcomes.value.handlers.filter(({ retained }) => retained.succeeded > 0).map(handlerKey),
  )
  return failing.some(
    (calls) => calls.status === 'retrying' && calls.code === 'RT0007' && !proven.has(handlerKey(calls)),
  )
    ? [
        'No call has succeeded yet. If the handler polls by failing, set its `duration` under `outages` in the configuration.',
      ]
    : []
}
