// @module-tag depth
// @module-tag slow
/** Each kind of selection in advice lists the calls of its finding, at once and after Restate has suspended or paused them. */
import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { defaultVersion, serveServices } from '@restate-preflight/local-cluster'
import { handlers, object, type ObjectContext, rpc } from '@restatedev/restate-sdk'
import { describe, expect, it, vi } from 'vitest'
import { followAdvice, listSelected } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { startOwnServer } from '../../src/own-server.ts'
import { fixture, type Report } from '../../src/preflight.ts'
import { job, jobWithoutRun, retries } from './jobs.ts'

/** A request asks for an approval in a step, and waits for it. */
const orders = (approval: 'shared' | 'exclusive', inactivityTimeout: number) => {
  const approve = async (context: Pick<ObjectContext, 'get' | 'resolveAwakeable'>): Promise<void> =>
    context.resolveAwakeable((await context.get<string>('approval')) ?? '', true)
  const request = async (context: ObjectContext, how?: 'by-hand'): Promise<void> => {
    const { id, promise } = context.awakeable()
    context.set('approval', id)
    if (how !== 'by-hand')
      context.objectSendClient<{ approve: () => Promise<void> }>({ name: 'Order' }, context.key).approve()
    await context.run('notify', () => delay(300))
    await promise
  }
  return object({
    name: 'Order',
    handlers: { request, approve: approval === 'shared' ? handlers.object.shared(approve) : approve },
    options: { inactivityTimeout },
  })
}

const commandFor = ({ findings }: Report, key: string, text: RegExp): string | undefined =>
  findings
    .filter((finding) => finding.key?.startsWith(key) === true || finding.summary.includes(key))
    .flatMap(({ actions }) => actions)
    .find((step) => text.test(step.text))?.command

const ids = (calls: readonly string[]): string => `id IN ('${calls.join("', '")}')`

describe.each([defaultVersion, '1.7.12'] as const)('on Restate %s', (version) => {
  it('selects the calls of each finding before and after their suspension or pause', async () => {
    const { deploy, developer, until, judged, running, ask, node } = await startOwnServer({ version })
    let keys = 0
    const send = async (count: number, target: string, options = {}) =>
      (
        await Promise.all(
          Array.from({ length: count }, () => developer.send(target.replace('*', `k${keys++}`), options)),
        )
      ).toSorted()
    const inactivityTimeout = 100_000
    const broken = { isBroken: true }
    const retryPolicy = {
      maxAttempts: 50,
      initialInterval: 2_000,
      maxInterval: 2_000,
      onMaxAttempts: 'pause',
    } as const
    const sender = async (context: ObjectContext): Promise<void> => {
      context.objectSendClient(job('Sleeper', broken), context.key).other(rpc.sendOpts({ delay: 3_600_000 }))
      throw new Error('declined')
    }
    await deploy(orders('shared', inactivityTimeout))
    for (let round = 0; round < 4; round++)
      await until((await send(16, 'Order/*/request')).length * 2 * (round + 1), "status = 'completed'")
    await developer.register(
      running.use(await serveServices([orders('exclusive', inactivityTimeout)], node)),
      {
        breaking: true,
      },
    )
    await deploy(job('Stuck', { isBroken: false }))
    await until(60, `${ids(await send(60, 'Stuck/*/run', { input: 'hang' }))} AND status = 'completed'`)
    await deploy(job('Stuck', broken, { inactivityTimeout }))
    const removed = await deploy(job('Removed', broken, { inactivityTimeout }))
    await deploy(
      job('Retried', broken, { retryPolicy }),
      job('Paused', broken, { retryPolicy: retries.never }),
      job('Locked', broken, { inactivityTimeout }),
      job('Later', broken),
      job('Sleeper', broken, { inactivityTimeout }),
      object({ name: 'Sender', handlers: { run: sender }, options: { retryPolicy } }),
    )
    const calls = {
      hanging: await send(16, 'Order/*/request'),
      stuck: await send(12, 'Stuck/*/run', { input: 'hang' }),
      retried: await send(3, 'Retried/*/run', { input: 'step-and-fail' }),
      paused: await send(3, 'Paused/*/run', { input: 'step-and-fail' }),
      locked: await send(3, 'Locked/*/run', { input: 'call-self' }),
      stranded: await send(3, 'Removed/*/run', { input: 'sleep' }),
      scheduled: await send(3, 'Later/*/run', { input: 'end', delay: '1h' }),
      senders: await send(3, 'Sender/*/run'),
    }
    // Healthy calls of the same handlers, which no command may select.
    for (const name of ['Retried', 'Paused', 'Locked']) await send(2, `${name}/*/run`, { input: 'sleep' })
    await until(3, `${ids(calls.stranded)} AND pinned_deployment_id IS NOT NULL`)
    await deploy(job('Removed', broken))
    await developer.remove(removed)
    await developer.register(running.use(await serveServices([jobWithoutRun('Later')], node)), {
      breaking: true,
    })
    await until(16, `${ids(calls.hanging)} AND modified_at < now() - INTERVAL '63 seconds'`)

    const report = await judged()
    const sent = await developer.sql<{ id: string }>(
      "SELECT id FROM sys_invocation_status WHERE invoked_by_service_name = 'Sender' ORDER BY id",
    )
    const selections = [
      ['Order', /^If the 16 calls that hang can never end/, calls.hanging],
      ['Order', /kill the 16 calls that hang/, calls.hanging],
      // Restate 1.7 does not show what a running call waits for.
      ...(version === defaultVersion
        ? ([['Order', /^Calls that wait on the release/, calls.hanging]] as const)
        : []),
      ['Stuck', /^First pause/, calls.stuck],
      ['Paused', /resume the 3 paused calls/, calls.paused],
      ['Locked', /^Cancel the 3 calls/, calls.locked],
      ['Removed', /kill the 3 calls/, calls.stranded],
      ['Later', /cancel the 3 calls/, calls.scheduled],
    ] as const
    const expectSelections = async (): Promise<void> => {
      for (const [key, text, wanted] of selections)
        expect([key, text, await listSelected(commandFor(report, key, text))]).toEqual([key, text, wanted])
      for (const [key, text, wanted] of ofRetries)
        expect([key, text, await listSelected(commandFor(lenient, key, text))]).toEqual([key, text, wanted])
    }
    // Without an outage, the advice is about single calls.
    const config = fixture(`selections-${version}.config.json`)
    await writeFile(config, JSON.stringify({ outages: { '*': 'off' } }))
    const lenient = await judged('--config', config)
    const ofRetries = [
      ['Retried', /kill the 3 calls/, calls.retried],
      ['Sender', /^Before a kill/, sent.map(({ id }) => id)],
    ] as const
    const parked = `${ids([...calls.hanging, ...calls.retried, ...calls.senders])} AND status IN ('suspended', 'paused')`
    expect(await developer.sql(`SELECT id FROM sys_invocation_status WHERE ${parked}`)).toEqual([])
    await expectSelections()
    await until(22, parked)
    await until(6, `${ids([...calls.locked, ...calls.stranded])} AND status = 'suspended'`)
    await expectSelections()

    const finding = report.findings.find(({ key }) => key === 'Order')
    const described =
      version === defaultVersion ? finding : (await judged()).findings.find(({ key }) => key === 'Order')
    expect(described?.details).toMatch(
      /^The call inv_\w+ of Order\/request holds the key "k\d+", and waits for an awakeable or a signal\./,
    )
    expect(described?.actions[0]?.text).toMatch(/^To free the key, .* only do that if it is shared/)
    const cancel = finding?.actions.filter(({ text }) => text.includes('can never end')) ?? []
    await followAdvice({ actions: cancel })
    await until(16, `${ids(calls.hanging)} AND status = 'completed'`)
    expect(await ask('calls', 'Order/request', '--ids')).toMatchObject({
      exitCode: 0,
      stdout: '',
      stderr: expect.stringContaining('No open call matches'),
    })
  })

  it('cancels the calls that wait since before the release that has locked out their approvals', async () => {
    const { deploy, developer, until, judged, running, node } = await startOwnServer({ version })
    const sendAll = (round: number, handler: string, input?: string) =>
      Promise.all(
        Array.from({ length: 16 }, (_, key) => developer.send(`Order/${round}-${key}/${handler}`, { input })),
      )
    await deploy(orders('shared', 8_000))
    for (let round = 1; round <= 4; round++) {
      await sendAll(round, 'request')
      await until(32 * round, "status = 'completed'")
    }
    const waiting = (await sendAll(0, 'request', 'by-hand')).toSorted()
    await until(
      16,
      `${ids(waiting)} AND pinned_deployment_id IS NOT NULL AND modified_at < now() - INTERVAL '1 second'`,
    )
    await developer.register(running.use(await serveServices([orders('exclusive', 8_000)], node)), {
      breaking: true,
    })
    await sendAll(0, 'approve')
    await until(16, "status = 'suspended' AND modified_at < now() - INTERVAL '12 seconds'")

    const report = await judged()
    expect(report.findings[0]?.details).toMatch(
      /^The call inv_\w+ of Order\/request holds the key "0-\d+", and waits for an awakeable/,
    )
    const command = commandFor(report, 'Order', /^If the 16 calls that hang can never end/) ?? ''
    expect(await listSelected(command)).toEqual(waiting)
    await followAdvice({ actions: [{ text: '', command }] })
    await until(16, `${ids(waiting)} AND completion_failure = '[409] Cancelled'`)
    await until(
      16,
      "target_handler_name = 'approve' AND target_service_key LIKE '0-%' AND completion_result = 'success'",
    )
  })

  it('selects the calls that held the slots after their suspension', async () => {
    const env = { RESTATE_WORKER__INVOKER__CONCURRENT_INVOCATIONS_LIMIT: '4' }
    const { deploy, developer, until, judged } = await startOwnServer({ env, version })
    await deploy(job('Slots', { isBroken: true }, { inactivityTimeout: 25_000 }))
    const send = (key: number, input: string) => developer.send(`Slots/${key}/run`, { input })
    const holders = (await Promise.all([0, 1, 2, 3].map((key) => send(key, 'sleep')))).toSorted()
    await until(4, "status = 'running'")
    await send(4, 'end')
    const config = fixture(`slots-${version}.config.json`)
    await writeFile(
      config,
      JSON.stringify({ checks: { 'services/calls-start': { options: { maxSeconds: 3 } } } }),
    )
    const command = await vi.waitFor(async () => {
      const report = await judged('--config', config, '--select', 'services/calls-start')
      return commandFor(report, 'Slots', /kill the 4 calls/) ?? expect.unreachable('no finding')
    }, eventually)
    expect(await listSelected(command)).toEqual(holders)
    await until(4, "status = 'suspended'")
    expect(await listSelected(command)).toEqual(holders)
  })
})
