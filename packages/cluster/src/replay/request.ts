import { serviceMessages } from '@restate-preflight/wire'
import { controlTypes, encodeFrames, entryTypes, type Frame, stepKinds } from './frames.ts'
import { idBytes } from './seeds.ts'

/** What Restate tells the code about a call, besides its journal. */
export interface Start {
  readonly id: string
  readonly key?: string
  readonly scope?: string
  readonly limit_key?: string
  readonly idempotency_key?: string
}

/** The message of an output that no code produces. */
const stopMessage = 'restate-preflight: end of replay'

/**
 * An SDK executes no step while recorded commands are left, and no code issues these two. So each attempt ends in a mismatch before a
 * step is executed. The output comes first: an SDK that compared only the types of commands would end the call, and not execute a run.
 */
const stop: readonly Frame[] = [
  {
    type: entryTypes.get('Command: Output') ?? 0,
    body: serviceMessages.outputCommand.encode({ failure: { code: 1, message: stopMessage } }).finish(),
  },
  {
    type: entryTypes.get('Command: Run') ?? 0,
    body: serviceMessages.namedCommand.encode({ name: stopMessage }).finish(),
  },
]

/** The body of a request with the first `steps` commands of a journal, all its notifications, and the stop. */
export const requestBody = (call: Start, entries: readonly Frame[], steps: number, seed: bigint): Buffer => {
  let commands = 0
  const sent = [...entries.filter(({ type }) => !stepKinds.has(type) || commands++ < steps), ...stop]
  const start = serviceMessages.start.encode({
    id: idBytes(call.id),
    debugId: call.id,
    knownEntries: sent.length,
    // All state that the code has read is in the journal.
    partialState: true,
    key: call.key ?? '',
    randomSeed: seed,
    scope: call.scope,
    limitKey: call.limit_key,
    idempotencyKey: call.idempotency_key,
  })
  return encodeFrames([{ type: controlTypes.start, body: start.finish() }, ...sent])
}
