import type {
  Journal,
  JournalRead,
  JournalStep,
  Manifest,
  PinnedCall,
  ReplayAnswer,
  Replayer,
} from '@restate-preflight/core/host'
import { cart, manifestOf } from './deployments.ts'

/** A run with this name, a sleep, or what the code does instead of a step. */
type Word = string

const stepOf = (word: Word): JournalStep =>
  word === 'sleep' ? { kind: 'sleep', name: null } : { kind: 'run', name: word }

/** A journal with these steps, and code that responds like an SDK. Besides steps, the code can `get` state, `wait`, `throw`, `retry`, `timeout` or `fail`. */
export const journalOf = (
  recorded: readonly Word[],
  code: readonly Word[] | ((seed: bigint) => readonly Word[]),
  fields: Partial<Journal> = {},
): Journal => ({
  steps: [{ kind: 'input', name: null }, ...recorded.map(stepOf)],
  hasFailure: false,
  hasFiredTimer: false,
  seeds: { likely: [1n], unlikely: [2n], isComplete: true },
  replay: async (steps, seed): Promise<ReplayAnswer> => {
    const words = [...(typeof code === 'function' ? code(seed) : code), 'return']
    const at = words.findIndex((word, index) => index >= steps - 1 || word !== recorded[index])
    const word = words[at] ?? ''
    if (word === 'get') return { kind: 'reads-state', isAtEnd: at === steps - 1 }
    if (word === 'wait') return { kind: 'waits' }
    if (word === 'throw' || word === 'retry')
      return { kind: 'throws', errorName: 'TypeError', asksForRetry: word === 'retry' }
    if (word === 'timeout')
      return {
        kind: 'differs',
        index: at + 1,
        now: { kind: 'output', name: null },
        fields: [],
        isFailure: true,
        isTimeout: true,
      }
    const now: JournalStep =
      word === 'return' || word === 'fail' ? { kind: 'output', name: null } : stepOf(word)
    return { kind: 'differs', index: at + 1, now, fields: [], isFailure: word === 'fail' }
  },
  ...fields,
})

/** A call with its journal. By default, a suspended call of `Cart/add` on `dp_1`. */
export type Stored = Partial<PinnedCall> & {
  readonly read: Journal | Exclude<JournalRead, { readonly kind: 'read' }>
}

/** The calls get the IDs `inv_0`, `inv_1` and so on. */
export const replayerOf = (
  stored: readonly Stored[],
  manifest: Partial<Manifest> = {},
): Replayer & AsyncDisposable => {
  const calls = stored.map((one, index) => ({
    id: `inv_${index}`,
    service: 'Cart',
    handler: 'add',
    deployment: 'dp_1',
    isInvoked: false,
    protocol: 6,
    sequence: '',
    ...one,
  }))
  return {
    discover: async () => ({ ...manifestOf(cart()), sdk: 'restate-sdk-typescript/1.17.2', ...manifest }),
    pinnedCalls: async ({ deployment, services }) => {
      const selected = calls.filter(
        (call) =>
          (deployment ?? call.deployment) === call.deployment && services?.includes(call.service) !== false,
      )
      return { count: selected.length, calls: selected }
    },
    async *journals(wanted) {
      yield calls
        .filter((call) => wanted.includes(call))
        .map(
          (call) => [call, 'kind' in call.read ? call.read : { kind: 'read', journal: call.read }] as const,
        )
    },
    [Symbol.asyncDispose]: async () => undefined,
  }
}
