import { setTimeout as delay } from 'node:timers/promises'
import type { Code, Version } from './cart.ts'
import type { Deployed, Stage } from './stage.ts'

/** What a pipeline is about to do. */
export type Operation =
  | { readonly step: 'register'; readonly version: Version; readonly force?: boolean }
  | { readonly step: 'remove'; readonly id: string; readonly wait?: boolean }

/** What was set on the server, by service. It must still be set after the operation. */
export type Settings = Readonly<Record<string, Readonly<Record<string, unknown>>>>

export interface Prepared {
  readonly operation: Operation
  readonly settings?: Settings
}

export interface Scene {
  readonly stage: Stage
  /** The usual version, which is the latest. */
  readonly current: Deployed
  /** A delay after which the question has been answered and the operation is done, for example `5s`. */
  readonly afterwards: string
}

/** Puts the cluster into a state, and returns what to ask about. Whether that does harm is observed later, not declared here. */
type Change = (scene: Scene) => Promise<Prepared>

const register = async ({ stage }: Scene, code: Code = {}): Promise<Prepared> => ({
  operation: { step: 'register', version: await stage.serve(code) },
})

const patched = async (scene: Scene, name: string, set: Settings[string], code: Code): Promise<Prepared> => {
  await scene.stage.developer.admin('PATCH', `/services/${name}`, set)
  return { ...(await register(scene, code)), settings: { [name]: set } }
}

const schedule = async ({ stage, afterwards }: Scene): Promise<void> => {
  for (const key of ['a', 'b', 'c'])
    await stage.developer.send(`Cart/${key}/expire`, { input: {}, delay: afterwards })
}

const subscribe = ({ stage }: Scene): Promise<unknown> =>
  stage.developer.admin('POST', '/subscriptions', {
    source: 'kafka://main/carts',
    sink: 'service://Cart/expire',
  })

const replacedAfter = async ({ stage, current }: Scene, handler?: 'hold' | 'think'): Promise<Prepared> => {
  if (handler !== undefined) await stage.start(handler)
  await stage.deploy()
  return { operation: { step: 'remove', id: current.id } }
}

/** Changes that are meant to do no harm. Most are close to one that does. */
export const mild: Readonly<Record<string, Change>> = {
  'a new version while calls are pinned to the old one': async (scene) => {
    await scene.stage.start('hold')
    return register(scene, { withOtherJournal: true, withExtraHandler: true })
  },
  'a handler is removed that no call needs': (scene) => register(scene, { withoutExpire: true }),
  'a handler with scheduled calls and a subscription is kept': async (scene) => {
    await Promise.all([schedule(scene), subscribe(scene)])
    return register(scene, { withStricterInput: true })
  },
  'the code lengthens a retention': (scene) => register(scene, { retentionDays: 30 }),
  'the code keeps a service private': (scene) =>
    patched(scene, 'Ledger', { public: false }, { isLedgerPrivate: true }),
  'the code keeps a retention': (scene) =>
    patched(scene, 'Cart', { idempotency_retention: '9d' }, { retentionDays: 9 }),
  'the same version is registered again': async ({ stage, current }) => {
    await stage.start('hold')
    return { operation: { step: 'register', version: current.version } }
  },
  'a drained deployment is removed': (scene) => replacedAfter(scene),
  'a deployment is removed after waiting for its calls': async (scene) => {
    await replacedAfter(scene, 'hold')
    void delay(3_000).then(() => scene.stage.release())
    return { operation: { step: 'remove', id: scene.current.id, wait: true } }
  },
}

/** Changes that are meant to do harm. */
export const risky: Readonly<Record<string, Change>> = {
  'a handler with scheduled calls is removed': async (scene) => {
    await schedule(scene)
    return register(scene, { withoutExpire: true })
  },
  'a handler with queued calls is removed': async (scene) => {
    await scene.stage.developer.send(`Cart/${await scene.stage.start('hold')}/expire`, { input: {} })
    return register(scene, { withoutExpire: true })
  },
  'a handler with a subscription is removed': async (scene) => {
    await subscribe(scene)
    return register(scene, { withoutExpire: true })
  },
  'a service was made private on the server': (scene) => patched(scene, 'Ledger', { public: false }, {}),
  'a retention was lengthened on the server': (scene) =>
    patched(scene, 'Cart', { idempotency_retention: '9d' }, {}),
  'a retention was shortened on the server': (scene) =>
    patched(scene, 'Cart', { journal_retention: '1h' }, {}),
  'a rollback to a registered address': async ({ stage, current }) => {
    await stage.deploy()
    return { operation: { step: 'register', version: current.version } }
  },
  'other code at the same address': async ({ stage, current: { version } }) => {
    await stage.start('hold')
    version.replace({ withOtherJournal: true, withExtraHandler: true })
    return { operation: { step: 'register', version, force: true } }
  },
  'the type of the service changes': (scene) => register(scene, { asPlainService: true }),
  'the endpoint is down': async ({ stage }) => {
    const version = await stage.serve()
    await version[Symbol.asyncDispose]()
    return { operation: { step: 'register', version } }
  },
  'the latest deployment is removed': async ({ current }) => ({
    operation: { step: 'remove', id: current.id },
  }),
  'a deployment with a suspended call is removed': (scene) => replacedAfter(scene, 'hold'),
  'a deployment with a call that is not yet pinned is removed': (scene) => replacedAfter(scene, 'think'),
}
