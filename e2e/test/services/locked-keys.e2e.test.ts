// @module-tag depth
// @module-tag slow
import { object, type ObjectContext } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { startOwnServer } from '../../src/own-server.ts'
import { type Report, stepsText } from '../../src/preflight.ts'

const olderThan = (seconds: number): string => `created_at < now() - INTERVAL '${seconds} seconds'`

const keys = ['a', 'b', 'c', 'd', 'e']

it('names the release that has locked the keys, and its steps back lose no call', async () => {
  const { deploy, developer, repeat, until, judged } = await startOwnServer()
  const deployCounter = (name: string, isBroken: () => boolean) => {
    const add = async (context: ObjectContext): Promise<number> => {
      if (isBroken()) throw new TypeError('cart is undefined')
      const count = ((await context.get<number>('count')) ?? 0) + 1
      context.set('count', count)
      return count
    }
    const retryPolicy = { maxAttempts: 2, initialInterval: 50, onMaxAttempts: 'pause' } as const
    return deploy(object({ name, handlers: { add }, options: name === 'Wishes' ? { retryPolicy } : {} }))
  }
  const callAll = (how: 'call' | 'send', names: readonly string[]) =>
    Promise.all(names.flatMap((name) => keys.map((key) => repeat(6, how, `${name}/${key}/add`))))
  const released = ['Cart', 'Wishes']
  let isStockBroken = false
  await deployCounter('Stock', () => isStockBroken)
  for (const name of released) await deployCounter(name, () => false)
  await callAll('call', [...released, 'Stock'])
  for (const name of released) await deployCounter(name, () => true)
  isStockBroken = true
  await callAll('send', [...released, 'Stock'])

  const describe = ({ findings }: Report) =>
    findings
      .map(({ key, details, actions }) => ({
        name: String(key),
        namesRelease: details.includes('It began with revision 2'),
        goesBack: stepsText(actions).includes('--accept rollback'),
        firstStep: actions[0]?.text.slice(0, 35),
      }))
      .sort((a, b) => a.name.localeCompare(b.name))
  const firstStep = 'Find and fix the cause of the error'
  const expected = [
    { name: 'Cart', namesRelease: true, goesBack: true, firstStep },
    { name: 'Stock', namesRelease: false, goesBack: false, firstStep },
    { name: 'Wishes', namesRelease: true, goesBack: true, firstStep },
  ]
  await until(90, `status <> 'completed' AND ${olderThan(12)}`)
  expect(describe(await judged())).toEqual(expected)
  await until(90, `status <> 'completed' AND ${olderThan(63)}`)
  const report = await judged()
  expect(describe(report)).toEqual(expected)

  for (const finding of report.findings.filter(({ key }) => key !== 'Stock')) {
    const actions = finding.actions.filter(({ text }) => !text.startsWith('If you have fixed the release'))
    await followAdvice({ actions })
  }
  await until(120, "target_service_name <> 'Stock' AND completion_result = 'success'")
  for (const name of released)
    for (const key of keys) expect(await developer.call(`${name}/${key}/add`)).toBe(13)
})

it('reports a deadlock after a minute, although its calls were suspended, and spares a caller that goes on', async () => {
  const { deploy, developer, until, judged } = await startOwnServer()
  const callNext = (context: ObjectContext, name: string) =>
    context.objectClient<{ next: () => Promise<void> }>({ name }, context.key).next()
  const forward = (name: string, to: string) =>
    object({
      name,
      handlers: { next: async (context: ObjectContext): Promise<void> => callNext(context, to) },
    })
  const next = async (context: ObjectContext): Promise<void> => {
    await Promise.resolve(callNext(context, 'Report').orTimeout(1_000)).catch(() => undefined)
    for (;;) await context.sleep(5_000)
  }
  await deploy(
    forward('Order', 'Stock'),
    forward('Stock', 'Ledger'),
    forward('Ledger', 'Order'),
    object({ name: 'Report', handlers: { next } }),
  )
  await developer.send('Report/one/next')
  await developer.send('Order/one/next')
  await until(3, `status = 'suspended' AND ${olderThan(62)}`)

  const findings = (await judged()).findings.filter(({ check }) => check === 'services/no-deadlocks')
  expect(findings.map(({ summary }) => summary)).toEqual(['Order/next is deadlocked on 1 key'])
})
