// @module-tag advice
/** Ordinary faults that are easy to pass, on real servers and with the defaults. The callers or the injected fault are the truth. */
import { randomUUID } from 'node:crypto'
import { rm, writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import {
  serveCounter,
  snapshotSettings,
  startObjectStore,
  startReceiver,
} from '@restate-preflight/local-cluster/harness'
import { type Context, object, type ObjectContext, service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, binary, fixture, preflight, problems, type Report } from '../../src/preflight.ts'

const started = async (options: Parameters<typeof startCluster>[0]) => {
  const cluster = await startCluster({ driver: 'processes', ...options })
  await cluster.provision({ partitions: 8 })
  await cluster.waitUntilServing({ settled: false })
  return cluster
}

const checked = async (...args: readonly string[]): Promise<Report> =>
  JSON.parse((await preflight(['check', ...args, ...apartFromPace, '-o', 'json'])).stdout) as Report

/** `serve` with a receiver. Only its interval is shorter than the default. */
const serving = async (flags: readonly string[]) => {
  const receiver = await startReceiver<{ severity: string; answer: string }>()
  const config = fixture(`${randomUUID()}.json`)
  const serve = { listen: '127.0.0.1:0', alerts: [{ url: receiver.alertsUrl }] }
  await writeFile(config, JSON.stringify({ history: { file: `${config}.db` }, serve }))
  const args = ['serve', '--config', config, '--interval', '10s', ...flags, ...apartFromPace]
  const running = execa(binary(), args, { reject: false })
  return {
    alerts: () => receiver.alerts.map(({ change, severity }) => `${change} ${severity}`),
    answer: () => receiver.alerts[0]?.answer,
    [Symbol.asyncDispose]: async () => {
      running.kill()
      await running
      await receiver[Symbol.asyncDispose]()
    },
  }
}

it('reports uploads that fail during one audit, from the third failure on', async () => {
  await using store = await startObjectStore()
  await using cluster = await started({ nodes: 1, env: snapshotSettings(store) })
  const audit = async () =>
    problems(await checked('audit', '-s', cluster.node('n1').address)).filter((one) =>
      one.includes('snapshots-recent'),
    )
  // Restate delays a scheduled upload by a random time of up to 10 s, but starts a requested one immediately.
  const upload = () => cluster.restatectl(['snapshots', 'create', '0'])

  store.denyWrites()
  for (let failure = 0; failure < 3; failure++) await upload()
  const auditing = audit()
  while ((await Promise.race([auditing, delay(200)])) === undefined) await upload()
  expect(await auditing).toEqual([expect.stringContaining('health/snapshots-recent overdue')])

  store.resume()
  await upload()
  expect(await audit()).toEqual([])
})

it('alerts about snapshots that fail until they are repaired, and refuses to deploy once two nodes are dead', async () => {
  await using store = await startObjectStore()
  await using counter = await serveCounter()
  const schedule = {
    RESTATE_WORKER__SNAPSHOTS__SNAPSHOT_INTERVAL: '15s',
    RESTATE_WORKER__SNAPSHOTS__NUM_RETAINED: '2',
  }
  await using cluster = await started({ nodes: 3, env: { ...snapshotSettings(store), ...schedule } })
  const n1 = cluster.node('n1')
  const developer = developerAt(n1)
  await developer.register(counter)
  const callAll = () =>
    Promise.all(Array.from({ length: 40 }, (_, key) => developer.call(`Counter/${key}/add`)))
  const uploads = async (name: string) => {
    const texts = await Promise.all(
      cluster.addresses.map(async (one) => (await fetch(new URL('/metrics', one))).text()),
    )
    return texts.flatMap(
      (text) =>
        new RegExp(`^restate_partition_store_snapshots_upload_${name}\\S* (\\d+)`, 'm').exec(text)?.[1] ?? [],
    )
  }
  const ofSnapshots = async () =>
    problems(await checked('audit', '-s', n1.address)).filter((one) => one.includes('snapshots'))
  await using watching = await serving(['-s', n1.address])
  await callAll()
  await expect.poll(() => uploads('total'), eventually).not.toEqual([])
  expect(await ofSnapshots()).toEqual([])

  store.denyWrites()
  await callAll()
  await expect.poll(() => uploads('failed_total'), eventually).not.toEqual([])
  await expect.poll(watching.alerts, eventually).toContain('opened medium')
  store.resume()
  await expect.poll(watching.alerts, eventually).toContain('resolved medium')
  expect(await ofSnapshots()).toEqual([])
  expect(watching.alerts().filter((one) => one.startsWith('opened'))).toEqual(['opened medium'])

  const gate = () => preflight(['gate', 'pre-deploy', '--admin-url', n1.adminUrl, '--', 'echo', 'deployed'])
  await using next = await serveCounter()
  const register = async (...flags: readonly string[]) =>
    (await preflight(['can-i', 'register', next.uri, '--admin-url', n1.adminUrl, ...flags])).exitCode
  expect(await gate()).toMatchObject({ exitCode: 0, stdout: 'deployed' })
  expect(await register()).toBe(0)
  await Promise.all([cluster.node('n2').kill(), cluster.node('n3').kill()])
  await expect(
    fetch(`${n1.ingressUrl}/Counter/0/add`, { method: 'POST', signal: AbortSignal.timeout(3_000) }),
  ).rejects.toThrow()
  expect(await gate()).toMatchObject({ exitCode: 3, stdout: '' })
  expect(await register()).toBe(3)
  expect(await register('--accept', 'outage')).toBe(0)
})

it('reports locked keys, a handler that has never answered, and a server that has lost its data', async () => {
  await using cluster = await started({ nodes: 1 })
  const n1 = cluster.node('n1')
  const developer = developerAt(n1)
  const byAdminUrl = ['--admin-url', n1.adminUrl]
  const never = () => new Promise<void>(() => undefined)
  const handlers = {
    mute: never,
    nap: (context: Context) => context.sleep(3_600_000),
    work: (context: Context) => context.run('render', never),
  }
  await using fresh = await serveServices([service({ name: 'Fresh', handlers })])
  await developer.register(fresh)
  for (let call = 0; call < 15; call++)
    for (const name of Object.keys(handlers)) await developer.send(`Fresh/${name}`)
  const silence = delay(122_000)

  const cart = (isBroken: boolean) => {
    const add = async (context: ObjectContext) => {
      await context.run('price', () => 1)
      if (isBroken) throw new Error('no stock')
    }
    return serveServices([object({ name: 'Cart', handlers: { add } })])
  }
  await using bad = await cart(true)
  await using good = await cart(false)
  await developer.register(bad)
  const failing = []
  for (let key = 0; key < 19; key++) failing.push(await developer.send(`Cart/${key}/add`))
  await delay(12_000)
  await developer.register(good)
  for (let key = 0; key < 19; key++) await developer.send(`Cart/${key}/add`)
  await delay(12_000)
  for (let key = 19; key < 40; key++) await developer.call(`Cart/${key}/add`)
  expect((await checked(...byAdminUrl)).cluster.impact.problem).toMatch(/calls to Cart\/add are stuck/)
  expect((await preflight(['calls', 'Cart/add', ...byAdminUrl])).stdout).not.toMatch(/^✓/)
  for (const id of failing) await developer.admin('PATCH', `/invocations/${id}/kill`)

  await silence
  const unanswered = await checked(...byAdminUrl)
  expect(unanswered.gate.exitCode).toBe(3)
  expect(unanswered.findings.filter(({ key }) => key === 'Fresh')).toMatchObject([
    { summary: 'No call to Fresh/mute has ever been answered' },
  ])
  const gate = await preflight(['gate', 'pre-deploy', ...byAdminUrl, '--', 'true'])
  expect(gate.exitCode).toBe(0)
  expect(gate.stderr).not.toMatch(/^✓|works/)
  {
    await using watching = await serving(byAdminUrl)
    await expect.poll(watching.answer, eventually).toContain('no call to Fresh/mute has ever been answered')
  }

  const recorded = () => checked(...byAdminUrl, '--record', '--history', fixture('lost-data.db'))
  await recorded()
  await n1.kill()
  await rm(n1.dataDir, { recursive: true })
  await n1.start({ env: { RESTATE_AUTO_PROVISION: 'true' } })
  await vi.waitFor(() => developer.sql('SELECT id FROM sys_invocation_status'), eventually)
  await expect(developer.call('Cart/0/add')).rejects.toThrow('404')
  for (const report of [await recorded(), await recorded()])
    expect([report.gate.exitCode, problems(report)]).toEqual([1, ['services/services-kept gone cluster']])
  await developer.register(good)
  await developer.call('Cart/0/add')
  expect(problems(await recorded())).toEqual([])
})
