import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import {
  defaultVersion,
  type Developer,
  developerAt,
  findFreePorts,
  type LocalNode,
  type ServerVersion,
} from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { startService } from '../sdks/revisions.ts'
import type { carts, Command } from '../sdks/toolchains.ts'
import { followRecipe, type Pipeline } from './guide.ts'
import { goBack, type WayBack } from './way-back.ts'

/** A service, how it is deployed and called, and the bug of its last release. With a version of Restate, it gets only that release. */
export type Lane = readonly [
  language: keyof typeof carts,
  address: Pipeline['address'],
  traffic: 'steady' | 'smoke',
  bug: 'throws' | 'refuses' | 'hangs' | 'loses-mail' | 'reorders',
  version?: ServerVersion,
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
  readonly wayBack?: WayBack
}

/** The name of the service of a lane. */
export const nameOf = (lane: Lane): string => lane.toSpliced(3, 1).join('_').replaceAll('.', '_')

/** Releases the same code, code with another handler, and a bug. A fixed address is down for some time in each release. */
export async function* releasesOf(lane: Lane, command: Command, node: LocalNode): AsyncGenerator<Released> {
  const [, address, traffic, bug, version] = lane
  const [service, developer] = [nameOf(lane), developerAt(node)]
  await using resources = new AsyncDisposableStack()
  const { path: folder } = resources.use(await mkdtempDisposable(join(tmpdir(), 'preflight-recipe-')))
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
  const inputs = new Map<string, number>()
  // `add` takes a second, so a fixed address always has an open call.
  if (traffic === 'steady')
    resources.use(keepCalling(developer, service, address === 'fixed' ? 800 : 1_000, inputs))
  await delay(pastMs)

  for (const [code, downMs] of [
    ['first', 25_000],
    ['second', 3_000],
    [bug, 3_000],
  ] as const) {
    const hasBug = code === bug
    if (version !== undefined && !hasBug) continue
    const port = address === 'fixed' ? Number(new URL(running.uri).port) : (await findFreePorts(1))[0]
    await using copy = address === 'fixed' ? await start(code) : undefined
    const startedMs = performance.now()
    const since = new Date().toISOString()
    const rollOut = async (next: string): Promise<void> => {
      if (address === 'fixed') await running[Symbol.asyncDispose]().then(() => delay(downMs))
      running = await start(next, port)
    }
    const pipeline: Pipeline = {
      node,
      version: version ?? defaultVersion,
      folder,
      service,
      address,
      hasSmokeTest: traffic === 'smoke',
      uri: `http://127.0.0.1:${port}`,
      copyUri: copy?.uri ?? '',
      rollOut: () => rollOut(code),
    }
    const result = await followRecipe(pipeline)
    const released = {
      ...result,
      service,
      code,
      hasBug,
      seconds: Math.round((performance.now() - startedMs) / 1_000),
    }
    if (!hasBug) {
      // After a restart, Restate can pause for a minute before the next attempt of a healthy call.
      yield { ...released, harmedCalls: await harmIn(developer, service, 90_000) }
      continue
    }
    const harmedCalls =
      address === 'fixed'
        ? await harmIn(developer, service, 20_000)
        : await pastHarmIn(developer, service, since)
    const restore = async (): Promise<string> => {
      if (address === 'new') return ''
      return result.output.includes(`rollback.sh ${running.uri}`)
        ? rollOut('second').then(() => running.uri)
        : (await start('second')).uri
    }
    const mayHang = (id: string): boolean => bug === 'hangs' && (inputs.get(id) ?? 0) % 2 === 0
    const failsAfterStep = ['throws', 'hangs', 'reorders'].includes(bug)
    yield { ...released, harmedCalls, wayBack: await goBack(pipeline, { restore, failsAfterStep, mayHang }) }
  }
}

const pastMs = 30_000

/** Notes the input of each call by its ID. */
const keepCalling = (
  developer: Developer,
  service: string,
  everyMs: number,
  inputs: Map<string, number>,
): Disposable => {
  let count = 0
  const timer = setInterval(() => {
    const input = ++count
    for (const handler of input % 3 === 0 ? ['add', 'notify'] : ['add'])
      developer.send(`${service}/${handler}`, { input }).then((id) => inputs.set(id, input), console.error)
  }, everyMs)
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

/** The number of calls that failed, were retried, or took ten times as long as usual, before the recipe repaired them. */
const pastHarmIn = async (developer: Developer, service: string, since: string): Promise<number> => {
  const rows = await developer.sql(`SELECT DISTINCT id FROM sys_invocation_status
    LEFT JOIN (SELECT id AS erring FROM sys_journal_events WHERE event_type = 'TransientError') ON erring = id
    WHERE target_service_name = '${service}' AND created_at > '${since}'
      AND (completion_result = 'failure' OR erring IS NOT NULL OR coalesce(completed_at, now()) > created_at + INTERVAL '10 seconds')`)
  return rows.length
}
