/** A server for the test file that imports this module, with the steps of a release and its rollback. */
import { dirname } from 'node:path'
import {
  developerAt,
  restateBinary,
  serveEndpoint,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { type Context, service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import * as olderSdk from 'restate-sdk-1-14'
import { afterAll } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'
import { program } from '../../src/program.ts'

const shellcheck = program('ShellCheck', 'shellcheck')
export const resources = new AsyncDisposableStack()
afterAll(() => resources.disposeAsync())
export const cluster = resources.use(await startCluster({ nodes: 1 }))
await cluster.provision({ partitions: 1 })
await cluster.waitUntilServing({ settled: false })
export const { adminUrl, ingressUrl } = cluster.node('n1')
export const { addresses } = cluster
export const developer = developerAt(cluster.node('n1'))

export type Handler = (context: Context, item: number) => Promise<unknown>
type Services = Parameters<typeof serveServices>[0]

/** A first step pins the call. Calls with a negative item are healthy, and sleep. */
export const after =
  (rest: Handler): Handler =>
  async (context, item) => {
    await context.run('reserve', () => undefined)
    return item < 0 ? context.sleep(3_600_000) : rest(context, item)
  }
export const works = after((context) => context.run('price', () => 1))
export const throws = after((context) =>
  context.run('price', () => Promise.reject(new TypeError('no price list'))),
)

export const cart = (name: string, add: Handler, others = {}) =>
  service({ name, handlers: { add, ...others } })
export const serve = async (...services: Services) => resources.use(await serveServices(services, cluster))
export const release = async (...services: Services) => developer.register(await serve(...services))
export const releaseOlder = async (...services: olderSdk.ServiceDefinition<string, unknown>[]) => {
  const handler = olderSdk.createEndpointHandler({ services, logger: () => undefined })
  return developer.register(resources.use(await serveEndpoint(handler, cluster)))
}

export const callOften = async (target: string): Promise<void> => {
  await until('the service answers', () =>
    developer.call(target, 1).then(
      () => true,
      () => false,
    ),
  )
  for (let count = 0; count < 25; count++) await developer.call(target, 1)
}
export const send = (target: string, count = 6, input = 1) =>
  Promise.all(Array.from({ length: count }, () => developer.send(target, { input })))
export const allAre = (ids: readonly string[], condition: string) =>
  until(condition, async () => {
    const rows = await developer.sql(
      `SELECT id FROM sys_invocation WHERE id IN ('${ids.join("', '")}') AND ${condition}`,
    )
    return rows.length === ids.length
  })
export const succeeded = "completion_result = 'success'"
export const latestOf = (name: string) => developer.admin('GET', `/services/${name}`)

export const run = async (command: string, ...args: readonly string[]) => {
  const { exitCode, stdout, stderr } = await preflight([command, '--admin-url', adminUrl, ...args])
  return { exitCode, text: `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ') }
}

export const verify = async (name: string, ...args: readonly string[]) => {
  const result = await run('verify', name, '-o', `sh=${name}.sh`, ...args)
  if (shellcheck.skip === undefined) await execa(shellcheck.path, [fixture(`${name}.sh`)])
  return result
}

export const rollBack = async (
  name: string,
  args: readonly string[] = [],
  bin = dirname(restateBinary()),
) => {
  const { exitCode, all } = await execa('sh', [`${name}.sh`, ...args], {
    cwd: fixture(''),
    env: { PATH: `${bin}:${dirname(process.execPath)}:/usr/bin:/bin`, HOME: fixture('') },
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
    detached: true,
    timeout: 300_000,
  })
  return { exitCode, text: all.replaceAll(/\s+/g, ' ') }
}
