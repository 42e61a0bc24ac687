// @module-tag depth
// @module-tag slow
import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { serveServices } from '@restate-preflight/local-cluster'
import { type Context, object, type ObjectContext, service, TerminalError } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { startOwnServer } from '../../src/own-server.ts'
import { fixture, type Report } from '../../src/preflight.ts'

const ofCalls = ({ findings }: Report) => findings.filter(({ check }) => check === 'services/calls-succeed')

const olderThan = (seconds: number): string => `modified_at < now() - INTERVAL '${seconds} seconds'`

it.for(['1.6.2', '1.8.1'] as const)(
  'reports only the loop that has died, until it runs again: %s',
  async (version) => {
    const { deploy, developer, until, judged, ask } = await startOwnServer({ version })
    let isFixed = false
    const tick = async (context: ObjectContext) => {
      const { key } = context
      const count = ((await context.get<number>('count')) ?? 0) + 1
      context.set('count', count)
      if (count === 5 && key === 'done') return
      if (count === 5 && key === 'cancelled') throw new TerminalError('Cancelled', { errorCode: 409 })
      if (count >= 5 && key === 'main' && !isFixed) throw new TerminalError('no price')
      context.genericSend({ service: 'Cycle', method: 'tick', key, parameter: new Uint8Array(), delay: 200 })
      if (count === 5 && key === 'alive') throw new TerminalError('no price')
    }
    await deploy(object({ name: 'Cycle', handlers: { tick } }))
    for (const key of ['main', 'done', 'cancelled', 'alive']) await developer.send(`Cycle/${key}/tick`)
    await until(3, "completion_result = 'failure'")
    const loops = async () => ofCalls(await judged()).filter(({ summary }) => summary.includes('loop'))
    const found = await loops()
    expect(found).toMatchObject([
      {
        severity: 'medium',
        summary: 'The loop Cycle/main/tick has stopped',
        details: expect.stringMatching(/\[500\] no price\.$/),
      },
    ])
    const config = fixture('loop-codes.yaml')
    await writeFile(config, 'callErrors: code')
    expect((await ask('check', '--config', config)).stdout).toMatch(
      /The loop Cycle\/tick has stopped[^]*text hidden/,
    )
    isFixed = true
    await followAdvice(found[0]!)
    await until(8, "target_service_key = 'main'")
    expect(await loops()).toEqual([])
  },
)

it('reports the calls that a release has left hanging, and passes its rollback', async () => {
  const { running, deploy, developer, repeat, until, judged, ask, node } = await startOwnServer()
  const claims = (isBroken: boolean) => {
    const run = async (context: Context) => {
      const { id, promise } = context.awakeable()
      if (!isBroken) context.resolveAwakeable(id, 'yes')
      await promise
    }
    return service({ name: 'Claim', handlers: { run } })
  }
  const good = running.use(await serveServices([claims(false)], node))
  await developer.register(good)
  await repeat(40, 'call', 'Claim/run')
  await deploy(claims(true))
  await repeat(12, 'send', 'Claim/run')
  await until(12, `status <> 'completed' AND ${olderThan(11)}`)
  await developer.register(good, { force: true })
  await repeat(25, 'call', 'Claim/run')
  expect(await ask('verify')).toMatchObject({ exitCode: 0 })
  expect(ofCalls(await judged())).toMatchObject([
    {
      severity: 'medium',
      summary: 'Calls to Claim/run from an earlier release still hang',
      impact: expect.stringContaining('12 calls wait'),
    },
  ])
})

it('lets a revert through at a fixed address, with failing keys, a queue and the last old errors', async () => {
  const { running, developer, repeat, keepCalling, until, ask, node } = await startOwnServer()
  let isBroken = false
  const add = async (context: ObjectContext) => {
    await context.run('load', () => delay(150))
    if (isBroken) throw new Error('cart is undefined')
  }
  const quote = async () => {
    if (isBroken) throw new TerminalError('no price')
  }
  const endpoint = running.use(
    await serveServices(
      [
        object({ name: 'Cart', handlers: { add }, options: { retryPolicy: { maxInterval: 2_000 } } }),
        service({ name: 'Price', handlers: { quote } }),
      ],
      node,
    ),
  )
  await developer.register(endpoint)
  await repeat(20, 'call', 'Cart/a/add')
  await repeat(40, 'call', 'Price/quote')
  isBroken = true
  for (const target of ['Cart/a/add', 'Cart/b/add', 'Cart/c/add']) keepCalling(target, 700)
  await until(3, `status <> 'completed' AND ${olderThan(12)}`)
  expect(await ask('can-i', 'register', endpoint.uri, '--force')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('3 calls are already failing'),
  })
  keepCalling('Price/quote', 300)
  await until(10, "completion_result = 'failure'")
  const since = new Date().toISOString()
  await until(20, "completion_result = 'failure'")
  isBroken = false
  await developer.register(endpoint, { force: true })
  expect(await ask('verify', '--since', since, '--overlap', '2s')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('fails no more'),
  })
})

it('warns in each format if a release no longer sends a call', async () => {
  const { deploy, keepCalling, until, ask } = await startOwnServer()
  const shop = (ships: boolean) => {
    const sell = async (context: Context) => {
      if (ships) context.genericSend({ service: 'Shop', method: 'ship', parameter: new Uint8Array() })
    }
    return service({ name: 'Shop', handlers: { sell, ship: async () => undefined } })
  }
  await deploy(shop(true))
  keepCalling('Shop/sell', 250)
  await until(50, "target_handler_name = 'ship'")
  await deploy(shop(false))
  for (const [format, prefix] of [
    ['pretty', 'Warning: '],
    ['github', '::warning .*::'],
    ['markdown', 'Warning: '],
    ['json', '"message": ?"'],
  ] as const)
    expect(await ask('verify', '-o', format)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(
        `${prefix}Calls to Shop/ship have stopped: \\d+ → [\\d.]+ calls a minute`,
      ),
    })
})
