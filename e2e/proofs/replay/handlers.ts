import { serveEndpoint, type ServiceEndpoint, serveServices } from '@restate-preflight/local-cluster'
import * as newest from '@restatedev/restate-sdk'
import { type Instruction, isWorkflow, type Program } from './programs.ts'
import type { Sdk } from './sdks.ts'

/** What the handlers of one endpoint share with the proof. */
export interface World {
  /** Whether the runs that hold calls succeed. */
  readonly isReleased: boolean
  /** The number of steps that were executed. */
  executed: number
  /** The services whose call has reached its hold, with the awakeable that releases it. */
  readonly holding: Map<string, string | null>
  /** The services whose call waits to be canceled. */
  readonly waiting: Set<string>
}

export const worldOf = (isReleased: boolean): World => ({
  isReleased,
  executed: 0,
  holding: new Map(),
  waiting: new Set(),
})

/** Serves a workflow or a virtual object for each program. */
export const servePrograms = (
  sdk: Sdk,
  programs: readonly (readonly [service: string, program: Program])[],
  world: World,
): Promise<ServiceEndpoint> => {
  const services = programs.map(([name, program]) => {
    const run = (ctx: newest.WorkflowContext, input: string) =>
      execute({ sdk, ctx, world, service: name, seen: [input] }, program ?? [])
    if (isWorkflow(name)) return sdk.workflow({ name, handlers: { run } })
    return sdk.object({ name, handlers: { [program === null ? 'other' : 'run']: run as never } })
  })
  return serveEndpoint(sdk.createEndpointHandler({ services, logger: () => undefined }))
}

/** The service that the programs call. It does not change. */
export const serveHelper = (world: World): Promise<ServiceEndpoint> => serveServices([helperOf(world)])

const helperOf = (world: World) =>
  newest.service({
    name: 'Helper',
    handlers: {
      echo: async (_: newest.Context, value: string) => value,
      resolve: async (ctx: newest.Context, id: string) => ctx.resolveAwakeable(id, 'resolved'),
      idle: async (ctx: newest.Context) => ctx.sleep({ hours: 1 }),
      hold: async (ctx: newest.Context, service: string) => {
        const { id, promise } = ctx.awakeable<string>()
        world.holding.set(service, id)
        return promise
      },
    },
  })

const helper: ReturnType<typeof helperOf> = { name: 'Helper' }

interface Call {
  readonly sdk: Sdk
  readonly ctx: newest.WorkflowContext
  readonly world: World
  readonly service: string
  /** All results so far. They are part of later payloads, so a result that is not replayed faithfully shows. */
  readonly seen: unknown[]
}

const execute = async (call: Call, program: readonly Instruction[]): Promise<string> => {
  for (const instruction of program) {
    const result = await follow(call, instruction)
    if (result === 'return') break
    call.seen.push(result)
  }
  return 'done'
}

const follow = async (call: Call, { kind, name, value }: Instruction): Promise<unknown> => {
  const { sdk, ctx, world, service, seen } = call
  const payload = `${value} ${JSON.stringify(seen.slice(-2)).slice(-120)}`
  const run = <T>(suffix: string, action: () => T) =>
    ctx.run(`${name}${suffix}`, async () => {
      world.executed++
      return action()
    })
  const held = (suffix: string) =>
    run(suffix, () => {
      world.holding.set(service, null)
      if (!world.isReleased) throw new Error('held')
    })
  const ending = (how: string) => {
    if (how === 'throw') throw new TypeError(payload)
    if (how === 'fail') throw new sdk.TerminalError(payload)
    return how
  }
  /** A change can replace the wait of a hold. */
  const unlessEnding = (pending: PromiseLike<unknown>) =>
    ['throw', 'fail', 'return'].includes(value) ? ending(value) : pending
  const client = ctx.serviceClient(helper)
  switch (kind) {
    case 'run':
      return run('', () => `${payload} ${Math.random()}`)
    case 'failing-run':
      return run('', () => ending('fail')).catch((error: unknown) => (error as Error).message)
    case 'random':
      return ctx.set(name, `${ctx.rand.uuidv4()} ${ctx.rand.random()} ${payload}`)
    case 'date':
      return ctx.set(name, `${await ctx.date.now()} ${payload}`)
    case 'sleep':
      return ctx.sleep(1)
    case 'state': {
      ctx.set(name, payload)
      const read = [await ctx.get(name), await ctx.get('missing'), (await ctx.stateKeys()).length]
      ctx.clear(name)
      ctx.clearAll()
      return read
    }
    case 'call':
      return client.echo(payload)
    case 'send':
      return ctx.attach(
        await ctx
          .serviceSendClient(helper)
          .echo(payload, sdk.rpc.sendOpts({ idempotencyKey: ctx.rand.uuidv4() })).invocationId,
      )
    case 'awakeable': {
      const [first, second] = [ctx.awakeable(), ctx.awakeable()]
      await client.resolve(first.id)
      ctx.resolveAwakeable(second.id, payload)
      return [await first.promise, await second.promise]
    }
    case 'promise': {
      if (!isWorkflow(service)) return client.echo(ctx.key)
      const early = await ctx.promise(name).peek()
      await ctx.promise(name).resolve(payload)
      return [early, await ctx.promise(name)]
    }
    case 'signal':
      if (typeof ctx.signal !== 'function') return client.echo(name)
      ctx.invocation(ctx.request().id).signal(name).resolve(payload)
      return ctx.signal(name)
    case 'all':
      return sdk.RestatePromise.all([run('a', Math.random), client.echo(payload), run('b', Math.random)])
    case 'race':
      return sdk.RestatePromise.race([
        client.echo(`a${payload}`),
        client.echo(`b${payload}`),
        ctx.sleep({ hours: 1 }),
      ])
    case 'cancel-other':
      return ctx.cancel(await ctx.serviceSendClient(helper).idle().invocationId)
    case 'request':
      return ctx.set(name, [ctx.request().id, ctx.key, ctx.request().idempotencyKey, payload])
    case 'wait':
      return ctx.awakeable().promise
    case 'throw':
    case 'fail':
    case 'return':
      return ending(kind)
    case 'hold-awakeable': {
      const { id, promise } = ctx.awakeable()
      await run('', () => void world.holding.set(service, id))
      return unlessEnding(promise)
    }
    case 'hold-run':
    case 'hold-restarted':
    case 'hold-restarted-from-start':
      return unlessEnding(held(''))
    case 'hold-two-runs':
      return unlessEnding(sdk.RestatePromise.all([held('a'), held('b')]))
    case 'hold-call':
      return unlessEnding(client.hold(service))
    case 'hold-canceled':
      await run('a', () => void world.waiting.add(service))
      await client.idle().catch(() => 'canceled')
      return unlessEnding(held('b'))
  }
}
