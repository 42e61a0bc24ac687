import { setTimeout as delay } from 'node:timers/promises'
import { type Developer, developerAt, findFreePorts, type LocalNode } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { startService } from '../sdks/revisions.ts'
import type { carts, Command } from '../sdks/toolchains.ts'
import { followRecipe, type Pipeline } from './guide.ts'

/** A service, how it is deployed and called, and the bug of its last release. */
export type Lane = readonly [
  language: keyof typeof carts,
  address: Pipeline['address'],
  traffic: 'steady' | 'smoke',
  bug: 'throws' | 'refuses' | 'hangs' | 'loses-mail' | 'reorders',
]

export interface Released {
  readonly service: string
  readonly code: string
  readonly hasBug: boolean
  /** The calls that have failed or do not end, according to the server. */
  readonly harmedCalls: number
  readonly exitCode: number | undefined
  readonly seconds: number
  readonly output: string
}

/** The name of the service of a lane. */
export const nameOf = (lane: Lane): string => lane.slice(0, 3).join('_')

/** Releases the same code, code with another handler, and a bug. A fixed address is down for some time in each release. */
export async function* releasesOf(lane: Lane, command: Command, node: LocalNode): AsyncGenerator<Released> {
  const [, address, traffic, bug] = lane
  const [service, developer] = [nameOf(lane), developerAt(node)]
  await using resources = new AsyncDisposableStack()
  const start = async (code: string, port?: number) =>
    resources.use(await startService(command, { NAME: service, CODE: code }, port))
  let running = await start('first')
  await developer.register(running)
  await until('the service answers', () =>
    developer.call(`${service}/notify`, 1).then(
      () => true,
      () => false,
    ),
  )
  for (const item of [2, 3]) await developer.call(`${service}/add`, item)
  if (traffic === 'steady') resources.use(keepCalling(developer, service))
  await delay(pastMs)

  for (const [code, downMs] of [
    ['first', 25_000],
    ['second', 3_000],
    [bug, 3_000],
  ] as const) {
    const port = address === 'fixed' ? Number(new URL(running.uri).port) : (await findFreePorts(1))[0]
    await using copy = address === 'fixed' ? await start(code) : undefined
    const startedMs = performance.now()
    const result = await followRecipe({
      node,
      service,
      address,
      hasSmokeTest: traffic === 'smoke',
      uri: `http://127.0.0.1:${port}`,
      copyUri: copy?.uri ?? '',
      rollOut: async () => {
        if (address === 'fixed') await running[Symbol.asyncDispose]().then(() => delay(downMs))
        running = await start(code, port)
      },
    })
    const seconds = Math.round((performance.now() - startedMs) / 1_000)
    const hasBug = code === bug
    // After a restart, Restate can pause for a minute before the next attempt of a healthy call.
    const harmedCalls = await harmIn(developer, service, hasBug ? 20_000 : 90_000)
    yield { ...result, service, code, hasBug, seconds, harmedCalls }
  }
}

const pastMs = 30_000

/** `add` takes a second, so a call is always open. */
const keepCalling = (developer: Developer, service: string): Disposable => {
  let input = 0
  const timer = setInterval(() => {
    input += 1
    for (const handler of input % 3 === 0 ? ['add', 'notify'] : ['add'])
      developer.send(`${service}/${handler}`, { input }).catch(console.error)
  }, 800)
  return { [Symbol.dispose]: () => clearInterval(timer) }
}

/** The number of calls so far that do not succeed within this time. */
const harmIn = async (developer: Developer, service: string, patienceMs: number): Promise<number> => {
  const query = `SELECT id FROM sys_invocation_status WHERE target_service_name = '${service}'
    AND created_at < '${new Date().toISOString()}' AND coalesce(completion_result, '') <> 'success'`
  const untilMs = performance.now() + patienceMs
  for (;;) {
    const { length } = await developer.sql(query)
    if (length === 0 || performance.now() > untilMs) return length
    await delay(2_000)
  }
}
