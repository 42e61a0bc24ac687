// @module-tag one-node
// @module-tag slow
import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { type Context, service, TerminalError } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { startOwnServer } from '../../src/own-server.ts'
import { fixture, problems } from '../../src/preflight.ts'

const works = async (): Promise<void> => undefined

/** A handler that ends one of `every` calls with this code. */
const refusing =
  (errorCode: number, every: number, afterMs: number) => async (_: Context, number: number) => {
    if (number % every !== 0) return
    await delay(afterMs)
    throw new TerminalError('not now', { errorCode })
  }

it('passes the same code again, although a quarter of its calls time out', async () => {
  const { deploy, keepCalling, ask, until, judged } = await startOwnServer()
  const code = service({ name: 'Bank', handlers: { charge: refusing(504, 4, 8_000) } })
  await deploy(code)
  keepCalling('Bank/charge', 100)
  await until(30, "completion_result = 'failure'")
  const id = await deploy(code)
  await until(30, `completion_result = 'failure' AND pinned_deployment_id = '${id}'`)
  expect(await ask('verify')).toMatchObject({ exitCode: 0 })
  expect(problems(await judged())).toEqual([])
})

it('does not pass a release whose usual refusals have become slow, or have replaced its successes', async () => {
  const { deploy, keepCalling, ask, until } = await startOwnServer()
  const release = (find: ReturnType<typeof refusing>, add: typeof find) =>
    deploy(service({ name: 'Cart', handlers: { find, add } }))
  const config = fixture('codes.yaml')
  await writeFile(config, 'outages: { Cart/find: { codes: [404] } }')
  await release(refusing(404, 2, 0), refusing(429, 10, 0))
  for (const handler of ['find', 'add']) keepCalling(`Cart/${handler}`, 200)
  await until(60, "completion_result = 'success'")
  await release(refusing(404, 2, 6_000), refusing(429, 1, 0))
  await until(15, "completion_failure LIKE '[404]%' AND completed_at > created_at + INTERVAL '5 seconds'")
  expect(await ask('verify', '--config', config)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/✗ Cart\/find[^]*Calls take [^]*\? Cart\/add[^]*\[429\] not now/),
  })
})

it('doubts a handler that has asked every caller to try later, until a call succeeds', async () => {
  const { deploy, developer, repeat, judged } = await startOwnServer()
  let isFull = true
  const add = async () => {
    if (isFull) throw new TerminalError('slow down', { errorCode: 429 })
  }
  await deploy(service({ name: 'Cart', handlers: { add, view: works } }))
  await repeat(5, 'call', 'Cart/view')
  for (let index = 0; index < 20; index++)
    await expect(developer.call('Cart/add')).rejects.toThrow('slow down')
  const report = await judged()
  expect(report.findings.find(({ key }) => key?.startsWith('Cart'))).toMatchObject({
    severity: 'medium',
    details: 'Error: [429] slow down.',
  })
  expect(report.gate.exitCode).toBe(0)
  isFull = false
  await repeat(1, 'call', 'Cart/add')
  expect(problems(await judged())).toEqual([])
})
