/** The services of `e2e/sdks/README.md` in TypeScript. */
import * as restate from '@restatedev/restate-sdk'
import { serveServices } from '@restate-preflight/local-cluster'
import * as z from 'zod'

const revision = Number(process.env['REVISION'])

const order = z.object({ sku: z.string(), quantity: z.int(), note: z.string().optional() })
const changed = {
  AddedOptional: order.extend({ coupon: z.string().optional() }),
  AddedRequired: order.extend({ currency: z.string() }),
  RemovedOptional: order.omit({ note: true }),
  RemovedRequired: order.omit({ quantity: true }),
  Renamed: order.omit({ quantity: true }).extend({ amount: z.int() }),
  Retyped: order.extend({ sku: z.int() }),
  Widened: order.extend({ quantity: z.number() }),
  Narrowed: order.extend({ quantity: z.int().min(0).lt(256) }),
  Enumerated: order.extend({ sku: z.enum(['tea', 'rice']) }),
  Listed: order.extend({ sku: z.array(z.string()) }),
  // JSON Schema has no dates, so the SDK publishes no schema.
  Untyped: order.extend({ due: z.coerce.date() }),
}

const echo = (shape: z.ZodType) =>
  restate.createServiceHandler(
    { input: restate.serde.schema(shape), output: restate.serde.schema(shape) },
    async (_: restate.Context, value: unknown) => value,
  )

const shapes = Object.fromEntries([
  ...Object.entries(changed).map(([name, shape]) => [name, echo(revision === 0 ? order : shape)] as const),
  ...(revision === 0 ? ['Used', 'Unused'] : ['Added']).map((name) => [name, echo(order)] as const),
])

const read = (context: restate.Context, request: string): Promise<unknown> => {
  const [method = '', body = ''] = request.split('|')
  return context.genericCall({
    service: 'Shapes',
    method,
    parameter: Buffer.from(body),
    outputSerde: restate.serde.schema(order),
  })
}

const work = async (_: restate.Context, job: string): Promise<string> => {
  if (revision === 1) throw new Error('broken release')
  return job
}

const poll = (context: restate.Context, readyAtMs: number): Promise<void> =>
  context.run(() => {
    if (Date.now() < readyAtMs) throw new Error('not ready')
  })

const steps: Readonly<Record<string, (context: restate.WorkflowContext) => unknown>> = {
  get: (context) => context.get('id'),
  set: (context) => context.set('id', context.rand.uuidv4()),
  sleep: (context) => context.sleep(1),
  call: (context) => context.genericCall({ service: 'Jobs', method: 'poll', parameter: Buffer.from('0') }),
  promise: (context) => context.promise('approval').get(),
  awakeable: (context) => context.awakeable().promise.catch(() => undefined),
  fail: () => Promise.reject(new restate.TerminalError('refused')),
  throw: () => Promise.reject(new TypeError('defect')),
}

const execute = (word: string): void => {
  console.log('@step')
  if (word === 'blocked' && revision === 0) throw new Error('blocked')
}

const run = async (context: restate.WorkflowContext, programs: string): Promise<void> => {
  try {
    for (const word of programs.split('|')[revision]?.split(' ') ?? [])
      await (word in steps ? steps[word]?.(context) : context.run(word, () => execute(word)))
  } catch (error) {
    console.log('@caught')
    throw error
  }
}

const approve = (context: restate.WorkflowSharedContext, answer: string): Promise<void> =>
  context.promise<string>('approval').resolve(answer)

await serveServices(
  [
    restate.service({ name: 'Shapes', handlers: shapes }),
    restate.service({ name: 'Caller', handlers: { read } }),
    restate.service({ name: 'Jobs', handlers: { work, poll } }),
    restate.workflow({ name: 'Flow', handlers: { run, approve } }),
  ],
  { hostAddress: '127.0.0.1', port: Number(process.env['PORT']) },
)
