// @module-tag one-node
import { readFileSync } from 'node:fs'
import { defaultVersion } from '@restate-preflight/local-cluster'
import {
  type Context,
  handlers,
  object,
  type ObjectContext,
  rpc,
  service,
  workflow,
} from '@restatedev/restate-sdk'
import { describe, expect, it, vi } from 'vitest'
import { followAdvice, listSelected } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { startOwnServer } from '../../src/own-server.ts'
import type { Report } from '../../src/preflight.ts'
import { retries } from './jobs.ts'

const inAnHour = rpc.sendOpts({ delay: 3_600_000 })
const sleep = handlers.object.shared((context) => context.sleep(3_600_000))
const child = object({
  name: 'Child',
  handlers: { delayed: async () => undefined, sent: sleep, called: sleep },
})
const toChild = { name: 'Child' } as typeof child

/** The table in the manual, which is generated from the one for the warnings. Its first column names the kinds of work. */
const [[, ...endings] = [], , ...effects] = readFileSync(
  new URL('../../../docs/reference/endings.md', import.meta.url),
  'utf8',
)
  .split('\n')
  .filter((line) => line.startsWith('|'))
  .map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.replaceAll('`', '').trim()),
  )

const stepsOf = ({ findings }: Pick<Report, 'findings'>, text: RegExp) =>
  findings.flatMap(({ actions }) => actions).filter((step) => text.test(step.text))

describe.each([defaultVersion, '1.7.12'] as const)('Restate %s', (version) => {
  it('does to the work of a call what the table of endings says', async () => {
    const { deploy, developer, until, ingressUrl } = await startOwnServer({ version })
    const awakeables = new Map<string, Set<string>>()
    const run = async (context: ObjectContext): Promise<void> => {
      context.objectSendClient(toChild, context.key).delayed(inAnHour)
      context.objectSendClient(toChild, context.key).sent()
      void context.objectClient(toChild, context.key).called()
      const { id, promise } = context.awakeable()
      awakeables.getOrInsert(context.key, new Set()).add(id)
      await promise
    }
    await deploy(child, object({ name: 'Parent', handlers: { run } }))
    expect(endings).toEqual(['cancel', 'kill', 'restart-as-new'])
    const ids = await Promise.all(endings.map((ending) => developer.send(`Parent/${ending}/run`)))
    await until(12, "status IN ('running', 'scheduled')")
    for (const [index, ending] of endings.entries()) {
      await developer.admin('PATCH', `/invocations/${ids[index]}/${ending === 'cancel' ? 'cancel' : 'kill'}`)
      if (ending === 'restart-as-new') await developer.admin('PATCH', `/invocations/${ids[index]}/${ending}`)
    }

    const observe = async (key: string, parent = '') => {
      const rows = await developer.sql<{ handler: string; own: boolean; failure?: string }>(
        `SELECT target_handler_name AS handler, invoked_by_id = '${parent}' AS own, completion_failure AS failure
         FROM sys_invocation_status WHERE target_service_name = 'Child' AND target_service_key = '${key}'`,
      )
      const fateOf = (name: string) => {
        const calls = rows.filter(({ handler }) => handler === name)
        if (calls.some(({ own }) => !own)) return 'repeats'
        if (calls.length === 0) return 'deletes'
        return { '': 'keeps', '[409] killed': 'kills', '[409] Cancelled': 'cancels' }[calls[0]?.failure ?? '']
      }
      return [
        ...['delayed', 'sent', 'called'].map(fateOf),
        awakeables.get(key)?.size === 1 ? 'ignores' : 'replaces',
      ]
    }
    await until(3, "target_service_name = 'Parent' AND status = 'completed'")
    for (const [index, ending] of endings.entries()) {
      await vi.waitFor(
        async () => expect(await observe(ending, ids[index])).toEqual(effects.map((row) => row[index + 1])),
        eventually,
      )
      const [first] = awakeables.get(ending) ?? []
      const url = `${ingressUrl}/restate/awakeables/${first}/resolve`
      expect(await fetch(url, { method: 'POST' })).toMatchObject({ status: 202 })
    }
    expect(
      await developer.sql("SELECT id FROM sys_invocation_status WHERE completion_result = 'success'"),
    ).toEqual([])
  })
})

it('offers a way that keeps delayed sends, and counts and lists those that a kill deletes', async () => {
  const { deploy, developer, until, judged, repeat } = await startOwnServer()
  const declined = () => Promise.reject(new Error('declined'))
  const order = (name: string, sends: boolean, fail: (context: ObjectContext) => PromiseLike<unknown>) => {
    const run = async (context: ObjectContext): Promise<void> => {
      if (context.key === 'healthy') return
      if (sends) context.objectSendClient(toChild, name).delayed(inAnHour)
      await fail(context)
    }
    return object({ name, handlers: { run }, options: { retryPolicy: retries.never } })
  }
  const names = ['InStep', 'InCode', 'Alone']
  await deploy(
    child,
    order('InStep', true, (context) => context.run('pay', declined)),
    order('InCode', true, declined),
    order('Alone', false, declined),
  )
  for (const name of names) for (let key = 0; key < 6; key++) await developer.send(`${name}/${key}/run`)
  await until(18, "status = 'paused'")
  for (const name of names) await repeat(60, 'call', `${name}/healthy/run`)
  const sendsOf = async (name: string) =>
    (
      await developer.sql<{ id: string }>(
        `SELECT id FROM sys_invocation_status WHERE status = 'scheduled' AND target_service_key = '${name}' ORDER BY id`,
      )
    ).map(({ id }) => id)
  await until(12, "status = 'scheduled'")
  const report = await judged()
  const about = (name: string) => ({ findings: report.findings.filter(({ key }) => key === name) })
  const [inStep, inCode, alone] = [about('InStep'), about('InCode'), about('Alone')]

  expect(stepsOf(alone, /kill|sends/).map(({ text }) => text)).toEqual([
    'If no fix is possible, kill the 6 calls. Callers get an error, no cleanup runs, and steps are not undone:',
  ])
  expect(stepsOf(inCode, /kill|keep the calls/).map(({ text }) => text)).toEqual([
    expect.stringContaining('throw a terminal error'),
    expect.stringContaining('list the open calls'),
    expect.stringContaining('The kill also deletes 6 delayed sends.'),
  ])
  expect(await listSelected(stepsOf(inCode, /^Before a kill/)[0]?.command)).toEqual(await sendsOf('InCode'))

  await followAdvice({ actions: stepsOf(inStep, /cancel the 6 calls/) })
  await until(6, "completion_failure = '[409] Cancelled' AND target_service_name = 'InStep'")
  await followAdvice({ actions: stepsOf(inCode, /kill the 6 calls/) }, {}, { kills: true })
  await vi.waitFor(async () => expect(await sendsOf('InCode')).toEqual([]), eventually)
  expect(await sendsOf('InStep')).toHaveLength(6)
})

it('restarts the calls that no code can continue, unless Restate would lose them', async () => {
  const { deploy, developer, until, judged, repeat } = await startOwnServer()
  let answers = 0
  const ask = () => `tool-${answers++}`
  const agent = (name: string, isFixed: boolean) =>
    service({
      name,
      options: {
        retryPolicy: retries.never,
        inactivityTimeout: 100,
        ...(name === 'Forgetful' && { journalRetention: 0 }),
      },
      handlers: {
        run: async (context): Promise<void> => {
          await context.run(isFixed ? await context.run('ask', ask) : ask(), () => 1)
          await context.sleep(1_000)
        },
      },
    })
  await deploy(agent('Agent', false), agent('Forgetful', false))
  for (const name of ['Agent', 'Forgetful']) await repeat(6, 'send', `${name}/run`)
  await until(12, "status = 'paused'")
  const fix = await deploy(agent('Agent', true), agent('Forgetful', true))

  const report = await judged()
  const forgetful = report.findings.filter(({ key }) => key === 'Forgetful').flatMap(({ actions }) => actions)
  expect(JSON.stringify(forgetful)).toContain('Restate cannot restart these calls')
  expect(JSON.stringify(forgetful)).not.toContain('restart-as-new')
  const steps = stepsOf(report, /kill the 6 calls, and start them again/)
  expect(steps).toMatchObject([{ text: expect.stringContaining('repeats every step') }])
  for (const _ of ['first', 'second']) await followAdvice({ actions: steps }, {}, { kills: true })
  await until(6, `completion_result = 'success' AND pinned_deployment_id = '${fix}'`)
  expect(
    await developer.sql("SELECT id FROM sys_invocation_status WHERE target_service_name = 'Agent'"),
  ).toHaveLength(12)
})

it('heals an object with more state than one call may load', async () => {
  const { deploy, developer, until, judged, node } = await startOwnServer()
  const grow = async (context: ObjectContext, part: number) => context.set(`${part}`, 'x'.repeat(4 << 20))
  await deploy(object({ name: 'Big', handlers: { grow }, options: { retryPolicy: retries.never } }))
  for (let input = 0; input < 10; input++) await developer.send('Big/one/grow', { input })
  await until(1, "status = 'paused'")

  const report = await judged()
  expect(JSON.stringify(report)).not.toContain('per-invocation-memory-limit')
  const [, limit = ''] =
    /eager-state-size-limit` to "(\w+)"/.exec(report.findings[0]?.actions[0]?.text ?? '') ?? []
  await node.kill()
  await node.start({ env: { RESTATE_WORKER__INVOKER__EAGER_STATE_SIZE_LIMIT: limit } })
  await followAdvice({ actions: stepsOf(report, /^Then resume/) })
  await until(10, "completion_result = 'success'")
})

it('restarts a single call only once, and no call of a workflow', async () => {
  const { deploy, developer, until, judged } = await startOwnServer()
  let answers = 0
  const options = { retryPolicy: retries.never, inactivityTimeout: 100 }
  const define = (isFixed: boolean) => {
    const ask = async (context: Pick<Context, 'run' | 'sleep'>): Promise<void> => {
      await context.run(isFixed ? 'tool' : `tool-${answers++}`, () => 1)
      await context.sleep(1_000)
    }
    const review = { run: async (): Promise<void> => undefined, ask: handlers.workflow.shared(ask) }
    return [
      service({ name: 'Agent', handlers: { ask }, options }),
      workflow({ name: 'Review', handlers: review, options }),
    ] as const
  }
  await deploy(...define(false))
  await developer.send('Agent/ask')
  const ofWorkflow = await developer.send('Review/a/ask')
  await until(2, "status = 'paused'")
  await deploy(...define(true))

  const { findings } = await judged()
  const restartOf = (name: string) =>
    stepsOf({ findings: findings.filter(({ key }) => key === name) }, /start it again/)
  for (const _ of ['first', 'second']) {
    await followAdvice({ actions: restartOf('Agent') }, {}, { kills: true })
    await until(1, "completion_result = 'success'")
  }
  expect
    .soft(await developer.sql("SELECT id FROM sys_invocation_status WHERE target_service_name = 'Agent'"))
    .toHaveLength(2)

  await developer.admin('PATCH', `/invocations/${ofWorkflow}/kill`)
  await expect(developer.admin('PATCH', `/invocations/${ofWorkflow}/restart-as-new`)).rejects.toThrow()
  expect(restartOf('Review')).toEqual([])
})
