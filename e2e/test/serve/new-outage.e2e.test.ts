// @module-tag depth
/** A check of `serve` ends seconds after a handler has begun to fail, before the outage has a finding. */
import { writeFile } from 'node:fs/promises'
import { startReceiver } from '@restate-preflight/local-cluster/harness'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { startOwnServer } from '../../src/own-server.ts'
import { binary, fixture } from '../../src/preflight.ts'

interface Alert {
  readonly severity: string
  readonly link: string
  readonly fix: string | null
}

const error = 'the cart is undefined'

it.for([
  { interval: '2s', next: 'soon' },
  { interval: '10m', next: 'much later' },
])('has the error and a step on its page if the next check is $next', async ({ interval }) => {
  const { running, node, deploy, repeat, keepCalling } = await startOwnServer()
  const webhook = running.use(await startReceiver<Alert>())
  const code = { isBroken: false, failures: 0 }
  const add = async (): Promise<void> => {
    if (!code.isBroken) return
    code.failures++
    throw new TypeError(error)
  }
  await deploy(service({ name: 'Cart', handlers: { add } }))
  await repeat(20, 'call', 'Cart/add')
  const config = fixture(`new-outage-${interval}.json`)
  const settings = {
    clusters: { shop: { adminUrl: node.adminUrl } },
    history: { file: fixture(`new-outage-${interval}.db`) },
    // The check would otherwise wait until the outage has lasted.
    settle: 0,
    serve: { alerts: [{ url: webhook.alertsUrl }] },
  }
  await writeFile(config, JSON.stringify(settings))

  code.isBroken = true
  keepCalling('Cart/add', 100)
  await expect.poll(() => code.failures, { ...eventually, interval: 100 }).toBeGreaterThan(40)
  const args = ['serve', '--config', config, '--interval', interval, '--listen', '127.0.0.1:0']
  const serving = execa(binary(), args, { reject: false, timeout: 300_000 })
  running.defer(async () => {
    serving.kill('SIGKILL')
    await serving
  })

  await expect.poll(() => webhook.alerts[0]?.severity, eventually).toBe('critical')
  const { link, fix } = webhook.alerts[0] ?? expect.unreachable()
  const page = await (await fetch(link)).text()
  expect.soft(fix).toMatch(/\w/)
  expect.soft(page).toContain(error)
  expect.soft(page).toMatch(/restate-preflight calls |restate invocations /)
})
