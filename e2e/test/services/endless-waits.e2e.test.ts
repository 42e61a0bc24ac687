// @module-tag depth
// @module-tag slow
import { type Context, object, type ObjectContext, service } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { startOwnServer } from '../../src/own-server.ts'

const signal = (context: Context, isSent: boolean) => {
  const { id, promise } = context.awakeable()
  if (isSent) context.resolveAwakeable(id, 'yes')
  return promise
}

it('reports waits that time out or never end, and cancels only the calls that hang', async () => {
  const { deploy, developer, repeat, until, judged } = await startOwnServer()
  let works = true
  const pay = async (context: ObjectContext) => void (await signal(context, works).orTimeout(5_000))
  const poll = async (context: Context) => void (await signal(context, works).orTimeout(5_000))
  const claim = async (context: Context, isLost?: boolean) => void (await signal(context, isLost !== true))
  const remind = async (context: Context) => void (works || (await context.sleep(86_400_000)))
  const render = async (context: Context) => {
    while (!(await context.run('is-ready', () => works))) await context.sleep(6_000)
  }
  await deploy(
    object({ name: 'Payment', handlers: { pay } }),
    // Restate counts a suspension as a change of the call.
    service({ name: 'Desk', handlers: { claim, poll, remind }, options: { inactivityTimeout: 1_000 } }),
    service({ name: 'Video', handlers: { render } }),
  )
  const targets = (key: number) => [`Payment/${key}/pay`, 'Desk/poll', 'Desk/remind', 'Video/render']
  await Promise.all([...targets(0), 'Desk/claim'].map((target) => repeat(30, 'call', target)))
  works = false
  const lost = []
  for (let round = 0; round < 3; round++) {
    lost.push(await developer.send('Desk/claim', { input: true }))
    await repeat(20, 'call', 'Desk/claim')
  }
  for (let key = 0; key < 12; key++) for (const target of targets(key)) await developer.send(target)
  await until(
    3,
    "target = 'Desk/claim' AND status <> 'completed' AND modified_at < now() - INTERVAL '62 seconds'",
  )

  const findings = (await judged()).findings.filter(({ check }) => check === 'services/calls-succeed')
  expect(findings.map(({ severity, summary }) => `${severity}: ${summary}`).sort()).toEqual([
    'high: All calls to Payment/pay end with an error',
    'high: All calls to Video/render are stuck',
    'medium: Some calls to Desk/claim hang',
  ])
  expect(findings.find(({ key }) => key === 'Video')?.details).toContain('the step "is-ready"')

  await developer.send('Desk/claim', { input: true })
  await followAdvice(findings.find(({ key }) => key === 'Desk')!)
  const isCancelled = "completion_failure LIKE '[409]%'"
  await until(3, isCancelled)
  const cancelled = await developer.sql<{ id: string }>(`SELECT id FROM sys_invocation WHERE ${isCancelled}`)
  expect(cancelled.map(({ id }) => id).sort()).toEqual(lost.sort())
})

it('selects the calls that it counts, also after their suspension, and frees a key whose holder hangs', async () => {
  const { deploy, developer, repeat, until, judged } = await startOwnServer()
  const claim = async (context: Context, isLost?: boolean) => void (await signal(context, isLost !== true))
  const add = async (context: ObjectContext, hangs?: boolean) => {
    await context.run('reserve', () => undefined)
    if (hangs === true) await new Promise(() => undefined)
  }
  await deploy(
    service({ name: 'Desk', handlers: { claim }, options: { inactivityTimeout: 90_000 } }),
    object({ name: 'Cart', handlers: { add } }),
  )
  await Promise.all(['Desk/claim', 'Cart/one/add'].map((target) => repeat(30, 'call', target)))
  const holder = await developer.send('Cart/one/add', { input: true })
  for (let count = 0; count < 12; count++) await developer.send('Cart/one/add')
  const lost: string[] = []
  for (let round = 0; round < 4; round++) {
    lost.push(await developer.send('Desk/claim', { input: true }))
    await repeat(30, 'call', 'Desk/claim')
  }
  await until(
    4,
    "target = 'Desk/claim' AND status = 'running' AND modified_at < now() - INTERVAL '62 seconds'",
  )
  const { findings } = await judged()
  const [desk, cart] = ['Desk', 'Cart'].map((name) => findings.find(({ key }) => key === name)!)
  expect(desk).toMatchObject({ magnitude: 4 })

  await until(4, "target = 'Desk/claim' AND status = 'suspended'")
  await followAdvice(desk!)
  await until(4, `id IN ('${lost.join("', '")}') AND completion_failure LIKE '[409]%'`)

  await followAdvice({ actions: cart!.actions.slice(-1) }, {}, { kills: true })
  await until(1, `id = '${holder}' AND completion_failure = '[409] killed'`)
  await until(42, "target_service_name = 'Cart' AND completion_result = 'success'")
})
