// @module-tag depth
// @module-tag slow
import { setTimeout as delay } from 'node:timers/promises'
import { serveServices } from '@restate-preflight/local-cluster'
import { type Context, object, service, TerminalError } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { startOwnServer } from '../../src/own-server.ts'

const works = async (): Promise<void> => undefined

it('passes a release whose first calls are slow, and fails one that stays slow', async () => {
  const { deploy, repeat, keepCalling, ask } = await startOwnServer()
  const release = (slowForMs: number) => {
    const warmAtMs = Date.now() + slowForMs
    return deploy(
      service({ name: 'Cart', handlers: { add: () => delay(Date.now() < warmAtMs ? 3_000 : 50) } }),
    )
  }
  await release(0)
  await repeat(60, 'call', 'Cart/add')
  keepCalling('Cart/add', 1_000)
  await release(15_000)
  expect(await ask('verify')).toMatchObject({ exitCode: 0 })
  await release(Infinity)
  expect(await ask('verify', '--for', '25s')).toMatchObject({ exitCode: 1 })
})

it('passes a restart at a fixed address, and reports its downtime', async () => {
  const { running, developer, keepCalling, until, ask, node } = await startOwnServer()
  const code = [
    service({ name: 'Cart', handlers: { add: works } }),
    object({ name: 'Stock', handlers: { add: works } }),
  ]
  const old = await serveServices(code, node)
  await developer.register(old)
  for (const target of ['Cart/add', 'Stock/main/add']) keepCalling(target, 250)
  await until(40, "status = 'completed'")
  const since = new Date().toISOString()
  await old[Symbol.asyncDispose]()
  const verified = ask('verify', '--since', since, '-o', 'json')
  await until(6, "status <> 'completed' AND created_at < now() - INTERVAL '12 seconds'")
  running.use(await serveServices(code, old))
  expect(JSON.parse((await verified).stdout)).toMatchObject({
    exitCode: 0,
    downtime: { hasEnded: true, open: 0 },
  })
})

it('sees harm behind calls that succeed: a caught step, a refused payload and a scheduled job', async () => {
  const { deploy, developer, repeat, ask } = await startOwnServer()
  const send = async (_: Context, isValid: boolean) => {
    if (!isValid) throw new TerminalError('no recipient', { errorCode: 400 })
  }
  await deploy(service({ name: 'Mail', handlers: { send } }))
  const release = async (fault?: 'step' | 'payload' | 'job') => {
    const failIf = (isBroken: boolean, error: Error) => () => (isBroken ? Promise.reject(error) : works())
    const add = async (context: Context) => {
      await context.run('cache', failIf(true, new TerminalError('not cached'))).catch(works)
      await context.run('charge', failIf(fault === 'step', new TerminalError('no card'))).catch(works)
      context.genericSend({
        service: 'Mail',
        method: 'send',
        parameter: Buffer.from(String(fault !== 'payload')),
      })
    }
    await deploy(
      service({ name: 'Cart', handlers: { add, expire: failIf(fault === 'job', new TypeError('no date')) } }),
    )
    await repeat(25, 'call', 'Cart/add')
  }
  const verified = async () => JSON.parse((await ask('verify', 'Cart', '--for', '60s', '-o', 'json')).stdout)

  await release()
  await developer.call('Cart/expire')
  await release()
  expect(await verified()).toMatchObject({ exitCode: 0 })
  await release('step')
  expect(await verified()).toMatchObject({
    exitCode: 1,
    because: 'the step "charge" of Cart/add now fails',
    notes: expect.arrayContaining([expect.stringContaining('[500] no card')]),
  })
  await release('payload')
  expect(await verified()).toMatchObject({
    exitCode: 3,
    rule: 'harms-service',
    because: expect.stringContaining('Mail/send'),
  })
  await release('job')
  await developer.send('Cart/expire', { delay: '1h' })
  await developer.send('Cart/expire', { delay: '6s' })
  expect(await verified()).toMatchObject({ exitCode: 1, rule: 'does-worse' })
})
