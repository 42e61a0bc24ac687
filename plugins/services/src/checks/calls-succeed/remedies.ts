import type { ActionText, Fact } from '@restate-preflight/core'
import { changeCalls, type HandlerOutage, restate } from '@restate-preflight/core/helpers'
import type { CallOutcomes, CallPosition, FailingCalls } from '@restate-preflight/core/model'
import { handlerKey } from '../../calls.ts'

/** What helps calls that are late at this position; nothing if the position does not show it. */
export const remedyAt = (position: CallPosition | undefined): readonly ActionText[] => {
  if (position === undefined) return []
  const { kind, name, resource = '', awaitedCall } = position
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

const limits: Readonly<Record<string, string>> = {
  'invoker-concurrency': '`worker.invoker.concurrent-invocations-limit`',
  'limit-key-concurrency': 'the concurrency of this rule',
}

/** The last resort for calls that hang. The calls in a queue behind them are left alone, and start afterwards. */
export const stepsToCancel = (
  handlers: readonly Pick<HandlerOutage, 'service' | 'handler' | 'hangingSince'>[],
): readonly ActionText[] =>
  handlers.flatMap(({ service, handler, hangingSince: idleSince }) =>
    idleSince === undefined
      ? []
      : {
          text: 'If the calls that hang can never end, cancel them. Their callers get an error, and their steps are not undone:',
          command: changeCalls('cancel', {
            places: [{ service, handler }],
            statuses: ['running', 'suspended'],
            idleSince,
          }),
          optional: true,
        },
  )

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
