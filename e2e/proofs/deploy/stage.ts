import { type Developer, developerAt, type LocalNode } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { type Code, type Latch, serveCart, type Version } from './cart.ts'

/** A version that is registered. */
export interface Deployed {
  readonly id: string
  readonly version: Version
  /** The label of the version at its registration, and the time of that. */
  readonly label: string
  readonly atMs: number
}

/** A cluster with the service `Cart`, and the means to put it into a state. */
export interface Stage extends AsyncDisposable {
  readonly developer: Developer
  /** Starts a version without registering it. */
  serve(code?: Code): Promise<Version>
  /** Starts the usual version for a replay, which must not add its awakeables to those of real calls. */
  copy(): Promise<Version>
  /** Starts and registers the usual version, and waits until new calls run on it. */
  deploy(): Promise<Deployed>
  /** The result of the last `deploy`, if new calls still run on it. */
  deployed(): Promise<Deployed | undefined>
  /** Starts a call of `hold` or `think` on a new key, waits until it is suspended or runs, and returns the key. */
  start(handler: 'hold' | 'think'): Promise<string>
  /** Lets the calls of `hold` and `think` continue. */
  release(): Promise<void>
  /** The label of the version on which new calls run. */
  serving(): Promise<unknown>
}

export const openStage = (node: LocalNode): Stage => {
  const developer = developerAt(node)
  const latch: Latch = { awakeables: new Set(), thinking: Promise.withResolvers() }
  const versions = new AsyncDisposableStack()
  let keys = 0
  let last: Deployed | undefined
  const stage: Stage = {
    developer,
    serve: async (code = {}) => versions.use(await serveCart(code, latch)),
    copy: async () => versions.use(await serveCart({}, { ...latch, awakeables: new Set() })),
    deploy: async () => {
      const version = await stage.serve()
      const id = await developer.register(version)
      await until('the new version serves', async () => (await stage.serving()) === version.label, {
        timeoutMs: 60_000,
      })
      last = { id, version, label: version.label, atMs: performance.now() }
      return last
    },
    deployed: async () => ((await stage.serving()) === last?.label ? last : undefined),
    start: async (handler) => {
      const key = `held${++keys}`
      const id = await developer.send(`Cart/${key}/${handler}`)
      const status = handler === 'hold' ? 'suspended' : 'running'
      const query = `SELECT id FROM sys_invocation WHERE id = '${id}' AND status = '${status}'`
      await until(`${handler} is ${status}`, async () => (await developer.sql(query)).length === 1, {
        timeoutMs: 60_000,
      })
      return key
    },
    release: async () => {
      latch.thinking.resolve()
      latch.thinking = Promise.withResolvers()
      const ids = [...latch.awakeables]
      latch.awakeables.clear()
      for (const id of ids) await developer.call(`restate/awakeables/${id}/resolve`, null)
    },
    serving: () => developer.call('Cart/probe/version').catch(() => undefined),
    [Symbol.asyncDispose]: () => versions.disposeAsync(),
  }
  return stage
}
