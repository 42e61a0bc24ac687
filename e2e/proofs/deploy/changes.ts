import { setTimeout as delay } from 'node:timers/promises'
import { TerminalError } from '@restatedev/restate-sdk'
import type { Code, Version } from './cart.ts'
import type { Deployed, Stage } from './stage.ts'

/** What a pipeline is about to do. */
export type Operation =
  | {
      readonly step: 'register'
      readonly version: Version
      readonly force?: boolean
      readonly copy?: Version
    }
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

const patient = { maxAttempts: 70, onMaxAttempts: 'pause' } as const

/** Changes that are meant to do no harm. Most are close to one that does. */
export const mild: Readonly<Record<string, Change>> = {
  'a new version while calls are pinned to the old one': async (scene) => {
    await scene.stage.start('hold')
    return register(scene, { withOtherJournal: true, withExtraHandler: true })
  },
  'a handler is removed that no call needs': (scene) => register(scene, { without: 'legacy' }),
  'a handler with scheduled calls and a subscription is kept': async (scene) => {
    await Promise.all([schedule(scene), subscribe(scene)])
    return register(scene, { newInput: { of: 'expire', isRequired: false } })
  },
  'an input gets an optional property': (scene) =>
    register(scene, { newInput: { of: 'add', isRequired: false } }),
  'an output gets another property': (scene) => register(scene, { totalAs: ['sum', 'tax'] }),
  'a handler that only a service calls becomes private': (scene) =>
    register(scene, { privateHandler: 'total' }),
  'calls get more attempts': (scene) => register(scene, { retries: patient }),
  'the code lengthens a retention': (scene) => register(scene, { retentionDays: 30 }),
  'the code keeps a service private': (scene) =>
    patched(scene, 'Ledger', { public: false }, { isLedgerPrivate: true }),
  'the code keeps a retention': (scene) =>
    patched(scene, 'Cart', { idempotency_retention: '9d' }, { retentionDays: 9 }),
  'the same version is registered again': async ({ stage, current }) => {
    await stage.start('hold')
    return { operation: { step: 'register', version: current.version, copy: await stage.copy() } }
  },
  'a drained deployment is removed': (scene) => replacedAfter(scene),
  'a deployment is removed after waiting for its calls': async (scene) => {
    await replacedAfter(scene, 'hold')
    void delay(3_000).then(() => scene.stage.release())
    return { operation: { step: 'remove', id: scene.current.id, wait: true } }
  },
}

/** Changes that are meant to do harm, for a reason that can be seen before. */
export const risky: Readonly<Record<string, Change>> = {
  'a handler that clients call is removed': (scene) => register(scene, { without: 'add' }),
  'a handler that a service calls is removed': (scene) => register(scene, { without: 'total' }),
  'clients lack a required property': (scene) =>
    register(scene, { newInput: { of: 'add', isRequired: true } }),
  'a service lacks a required property': (scene) =>
    register(scene, { newInput: { of: 'total', isRequired: true } }),
  'an output loses a property that a service reads': (scene) => register(scene, { totalAs: ['amount'] }),
  'a handler that clients call becomes private': (scene) => register(scene, { privateHandler: 'reserve' }),
  'calls are killed after one attempt': (scene) =>
    register(scene, { retries: { maxAttempts: 1, onMaxAttempts: 'kill' } }),
  'a handler with scheduled calls is removed': async (scene) => {
    await schedule(scene)
    return register(scene, { without: 'expire' })
  },
  'a handler with queued calls is removed': async (scene) => {
    await scene.stage.developer.send(`Cart/${await scene.stage.start('hold')}/expire`, { input: {} })
    return register(scene, { without: 'expire' })
  },
  'a handler with a subscription is removed': async (scene) => {
    await subscribe(scene)
    return register(scene, { without: 'expire' })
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

const hang = (): Promise<never> => new Promise(() => undefined)
const crash = (): Promise<never> => Promise.reject(new TypeError('cart is undefined'))

/** A bug that only some calls meet can only be told from chance if the revision before has had some dozen calls. */
const afterSomeUse = (scene: Scene, code: Code): Promise<Prepared> =>
  delay(Math.max(scene.current.atMs + 10_000 - performance.now(), 0)).then(() => register(scene, code))

/** Releases that break a handler in their code. Their manifests show nothing of it. */
export const faulty: Readonly<Record<string, Change>> = {
  'a handler throws, and its calls are paused': (scene) =>
    register(scene, { bug: { in: 'add', run: crash } }),
  'a handler throws, and its calls are retried': (scene) =>
    register(scene, { bug: { in: 'add', run: crash }, retries: patient }),
  'a handler that a service calls throws after a step': (scene) =>
    register(scene, {
      bug: { in: 'total', run: (context) => context.run('step', () => undefined).then(crash) },
    }),
  'a handler refuses all calls instead of a fifth': (scene) =>
    register(scene, {
      bug: { in: 'reserve', run: () => Promise.reject(new TerminalError('no stock list')) },
    }),
  'a handler refuses four fifths instead of one': (scene) =>
    afterSomeUse(scene, {
      bug: {
        in: 'reserve',
        run: async (_, { luck }) => {
          if (luck < 0.8) throw new TerminalError('out of stock')
        },
      },
    }),
  'half of the calls of a handler throw': (scene) =>
    afterSomeUse(scene, {
      bug: { in: 'add', run: async (_, { luck }) => (luck < 0.5 ? crash() : undefined) },
      retries: patient,
    }),
  'half of the calls of a handler hang': (scene) =>
    afterSomeUse(scene, {
      bug: { in: 'total', run: async (_, { luck }) => (luck < 0.5 ? hang() : undefined) },
    }),
  'a handler hangs after a step': (scene) =>
    register(scene, {
      bug: { in: 'add', run: (context) => context.run('step', () => undefined).then(hang) },
      inactivityMs: 300_000,
    }),
  'a handler hangs': (scene) => register(scene, { bug: { in: 'add', run: hang } }),
}
