import type { ActionText, Fact } from '@restate-preflight/core'
import { type CallQuery, changeCalls, type HandlerOutage, restate } from '@restate-preflight/core/helpers'
import type { CallOutcomes, CallPosition, FailingCalls } from '@restate-preflight/core/model'
import { handlerKey, handlerOf } from '../../calls.ts'
import type { FailureFacts } from '../../failures.ts'
import { asOptional } from '../../steps.ts'

/** What helps calls that are late at this position; nothing if the position does not show it. */
export const remedyAt = (position: CallPosition | undefined): readonly ActionText[] => {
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
): readonly ActionText[] => {
  const hangsOf = ({ service, handler, hangingSince: idleSince }: Hanging): CallQuery | undefined =>
    idleSince === undefined
      ? undefined
      : {
          places: [{ service, handler }],
          statuses: ['running', 'suspended'],
          idleSince,
          asOf: invocations.now,
        }
  const cancels = handlers.flatMap((one) => {
    const [calls, count] = [hangsOf(one), one.hangingCalls]
    if (calls === undefined) return []
    const named =
      count === 1
        ? 'the call that hangs'
        : count === undefined
          ? 'the calls that hang'
          : `the ${count} calls that hang`
    return {
      text: `If ${named} can never end, cancel ${count === 1 ? 'it' : 'them'}. Callers get an error, and steps are not undone:`,
      command: changeCalls('cancel', calls),
    }
  })
  // A cancellation only reaches a call that waits for Restate, so it may leave a key locked.
  const kills = handlers.flatMap((one) => {
    const { position, isSlow } = one
    const holder = position?.kind === 'key' && isSlow !== true ? position.awaitedCall : undefined
    const all = handlerOf(services, one)?.kind === 'exclusive' ? hangsOf(one) : undefined
    const calls = all ?? (holder === undefined ? undefined : { ids: [holder] })
    if (calls === undefined) return []
    const isOne = all === undefined || one.hangingCalls === 1
    return {
      text: `As a last resort, ${isOne ? 'free the key: kill the call that holds it' : 'free the keys: kill the calls that hang'}. Callers get an error, no cleanup runs, and the state can stay half updated:`,
      command: changeCalls('kill', calls),
    }
  })
  return asOptional([...cancels, ...kills])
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
