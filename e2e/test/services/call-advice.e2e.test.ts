// @module-tag advice
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { Http2ServerResponse } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { defaultVersion, serveEndpoint, serveServices } from '@restate-preflight/local-cluster'
import { createEndpointHandler } from '@restatedev/restate-sdk'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { type CallBench, moves, openCallBench, slots } from './call-bench.ts'
import { eventually } from '../../src/eventually.ts'
import { job, jobWithoutRun, retries } from './jobs.ts'
import type { Report } from '../../src/preflight.ts'

const [broken, fixed] = [{ isBroken: true }, { isBroken: false }]
const succeeded = "completion_result = 'success'"
const killed = "completion_failure = '[409] killed'"
const cancelled = "completion_failure ILIKE '[409] cancel%'"
const hasFailed = (times: number) =>
  `id IN (SELECT id FROM sys_invocation WHERE retry_count >= ${times} AND status = 'backing-off' UNION SELECT id FROM sys_journal_events GROUP BY id HAVING count(*) >= ${times})`
const hasPausedTwice =
  "id IN (SELECT id FROM sys_journal_events WHERE event_type = 'Paused' GROUP BY id HAVING count(*) = 2)"
interface Answer {
  readonly nextSteps: Report['findings'][number]['actions']
}

const namedIn = (steps: Answer['nextSteps'], text: RegExp) =>
  steps.flatMap((step) => (text.test(step.text) && step.command?.match(/inv_\w+/g)) || []).toSorted()

/** Restate's CLI, which is 1.7, does not pause or resume calls on Restate 1.6. */
describe.each([defaultVersion, '1.7.12'] as const)('advice about calls on Restate %s', (version) => {
  let bench: CallBench
  beforeAll(async () => void (bench = await openCallBench(version)))
  afterEach(() => bench.clear())
  afterAll(() => bench[Symbol.asyncDispose]())

  /** More than the 500 calls that Restate's CLI takes at once. One version is enough for that. */
  const many = (count: number) => (version === defaultVersion ? count : 3)
  const asleep = async (service: string, count = 3) => {
    const ids = await bench.send(service, 'sleep', count)
    await bench.until(ids, "status = 'suspended'")
    return ids
  }
  const pause = async (...ids: readonly string[]) => {
    for (const id of ids) await bench.developer.admin('PATCH', `/invocations/${id}/pause`)
    await bench.until(ids, "status = 'paused'")
  }
  /** Restate 1.7 does not pause a call that is suspended. */
  const pauseAsleep = (id = '') => (version === defaultVersion ? pause(id) : undefined)
  const resume = (id: string) => bench.developer.admin('PATCH', `/invocations/${id}/resume`)

  it('resumes or kills the paused calls among many that sleep', async () => {
    const code = { isBroken: true }
    await bench.deploy(job('Paused', code, { retryPolicy: retries.never }))
    const healthy = await asleep('Paused', many(600))
    const paused = await bench.send('Paused', 'fail', 20)
    await bench.until(paused, "status = 'paused'")
    const outage = await bench.found('calls-succeed all-fail')
    const [later = ''] = await bench.send('Paused', 'fail', 1)
    await bench.until([later], "status = 'paused'")
    code.isBroken = false
    await bench.follow(outage.actions, /resume the 20 paused calls/, [...healthy, later])
    await bench.until(paused, succeeded)

    code.isBroken = true
    const hopeless = [later, ...(await bench.send('Paused', 'fail', 1))]
    const { actions } = await bench.found('calls-succeed paused', '2 calls are paused')
    await bench.follow(actions, /kill the 2 calls/, healthy)
    await bench.until(hopeless, killed)
  })

  it('kills calls that keep failing, but not those that began to fail later', async () => {
    await bench.deploy(job('Poison', broken))
    const healthy = await asleep('Poison')
    const poisoned = await bench.send('Poison', 'step-and-fail', 2)
    const { actions } = await bench.found('calls-succeed retried', '2 calls keep failing')
    const later = await bench.send('Poison', 'step-and-fail', 2)
    await bench.until(later, hasFailed(1))
    await bench.follow(actions, /kill the 2 calls/, [...healthy, ...later])
    await bench.until(poisoned, killed)
  })

  it('moves the calls that a broken release has pinned, once the fix is registered', async () => {
    await bench.deploy(job('Release', broken))
    const healthy = await asleep('Release')
    const pinned = await bench.send('Release', 'step-and-fail', 6)
    const { actions } = await bench.found('calls-succeed all-fail')
    expect(actions.at(-1)?.text).toMatch(
      /wrong results.* If the fix gets a new address, these calls stay pinned/,
    )
    await pause(...pinned.slice(4))

    const latest = await bench.deploy(job('Release', fixed))
    const retried = await bench.found('calls-succeed retried', '4 calls keep failing')
    // A registration alone does not end an outage.
    expect(retried.report.gate.exitCode).toBe(1)
    await bench.follow(retried.actions, moves, [...healthy, ...pinned.slice(4)])
    await bench.follow((await bench.found('calls-succeed paused', '2 calls')).actions, moves, healthy)
    await bench.until(pinned, `${succeeded} AND pinned_deployment_id = '${latest}'`)
  })

  it('moves or kills the calls of an earlier deployment that was stopped', async () => {
    const endpoint = await serveServices([job('Stopped', broken)], bench)
    await bench.developer.register(endpoint)
    const healthy = await asleep('Stopped')
    const pinned = await bench.send('Stopped', 'step-and-fail', 3)
    await bench.until(pinned, hasFailed(1))
    await bench.deploy(job('Stopped', fixed))
    await endpoint[Symbol.asyncDispose]()
    const unreachable = (calls: string) =>
      bench.found('deployments-answer silent', `Restate cannot reach Stopped at ${endpoint.uri}`, calls)
    await bench.follow((await unreachable('3 calls')).actions, moves, healthy)
    await bench.until(pinned, succeeded)

    const [woken = '', ...others] = healthy
    await resume(woken)
    await bench.follow((await unreachable('1 call')).actions, /kill the call/, others)
    await bench.until([woken], killed)
  })

  it('moves no call that an operator has paused, or that has another error', async () => {
    const retryPolicy = { ...retries.rare, maxAttempts: 3, onMaxAttempts: 'pause' } as const
    const useUpAttempts = (id: string) =>
      vi.waitFor(async () => {
        const [call] = await bench.developer.sql<{ readonly status: string }>(
          `SELECT status FROM sys_invocation WHERE id = '${id}'`,
        )
        if (call?.status !== 'paused') await resume(id)
        expect(call?.status).toBe('paused')
      }, eventually)
    const endpoint = await serveServices([job('Mixed', broken, { retryPolicy })], bench)
    await bench.developer.register(endpoint)
    const [early = '', late = '', first = '', second = ''] = await asleep('Mixed', 4)
    const [thrown = '', retried = ''] = await bench.send('Mixed', 'step-and-fail', 2)
    await bench.until([thrown, retried], hasFailed(2))
    await useUpAttempts(thrown)
    await pauseAsleep(early)
    const latest = await bench.deploy(job('Mixed', fixed))
    await endpoint[Symbol.asyncDispose]()
    for (const id of [first, second]) await resume(id)

    const { actions } = await bench.found(
      'deployments-answer silent',
      'Restate cannot reach Mixed',
      '2 calls',
    )
    await pauseAsleep(late)
    await pause(retried)
    await bench.follow(actions, moves, [early, late, thrown, retried])
    // Restate 1.8 keeps the time of their next attempt, which is in an hour.
    await bench.until([first, second], `status <> 'paused' AND pinned_deployment_id = '${latest}'`)
  })

  it('moves or kills the calls of a deployment that was removed', async () => {
    const strand = async () => {
      const removed = await bench.deploy(job('Removed', broken))
      const ids = [...(await asleep('Removed')), ...(await bench.send('Removed', 'step-and-fail', 2))]
      await bench.until(ids.slice(3), hasFailed(1))
      const latest = await bench.deploy(job('Removed', fixed))
      await bench.developer.remove(removed)
      const healthy = await asleep('Removed')
      return { ids, latest, healthy, ...(await bench.found('deployments-registered removed')) }
    }
    const first = await strand()
    await bench.follow(first.actions, moves, first.healthy)
    await bench.until(first.ids, `status <> 'paused' AND pinned_deployment_id = '${first.latest}'`)

    const second = await strand()
    await bench.follow(second.actions, /kill the 5 calls/, [...first.healthy, ...second.healthy])
    await bench.until(second.ids, killed)
  })

  it(
    'cancels the scheduled calls of a removed handler, before and after the registration',
    { timeout: 900_000 },
    async () => {
      await bench.deploy(job('Later', fixed))
      const healthy = await asleep('Later')
      await using next = await serveServices([jobWithoutRun('Later')], bench)
      for (const count of [1, 11]) {
        const scheduled = await bench.send('Later', 'end', count, '1h')
        const { nextSteps } = await bench.ask<Answer>('can-i', 'register', next.uri)
        expect(namedIn(nextSteps, /cancel (it|them)/)).toEqual(count === 1 ? scheduled : [])
        await bench.follow(nextSteps, /cancel (it|them)/, healthy)
        await bench.until(scheduled, "status <> 'completed'", 0)
      }

      const scheduled = await bench.send('Later', 'end', many(2_000), '1h')
      await bench.developer.register(next)
      const { actions, magnitude } = await bench.found('handlers-exist scheduled')
      expect(magnitude).toBe(scheduled.length)
      await bench.deploy(job('Later', fixed))
      const wanted = await bench.send('Later', 'end', 2, '1h')
      await bench.follow(actions, /cancel the/, [...healthy, ...wanted])
      await bench.until(scheduled, "status <> 'completed'", 0)
    },
  )

  it('resumes or kills the calls that have failed on a removed handler', async () => {
    const orphan = async () => {
      await bench.deploy(job('Orphan', fixed))
      const healthy = await asleep('Orphan')
      await using next = await serveServices([jobWithoutRun('Orphan')], bench)
      const ids = await bench.send('Orphan', 'end', 2, '5s')
      await bench.developer.register(next)
      await bench.until(ids, "status = 'paused'")
      return { ids, healthy, ...(await bench.found('handlers-exist missing')) }
    }
    const first = await orphan()
    await bench.follow(first.actions, /kill the 2 calls/, first.healthy)
    await bench.until(first.ids, killed)

    const second = await orphan()
    await bench.deploy(job('Orphan', fixed))
    await bench.follow(second.actions, /resume the calls/, second.healthy)
    await bench.until(second.ids, succeeded)
  })

  it('cancels all deadlocked calls', async () => {
    await bench.deploy(job('Lock', broken))
    const healthy = await asleep('Lock')
    const locked = await bench.send('Lock', 'call-self', 3)
    const { actions } = await bench.found('no-deadlocks deadlock', 'Lock/run is deadlocked on 3 keys')
    await bench.follow(actions, /^Cancel the 3 calls/, healthy)
    await bench.until(locked, cancelled)
  })

  it.each([
    ['pause', /pause the 6 calls/, "status = 'paused'"],
    ['kill', /kill the 6 calls/, killed],
    ['move', /pause the 6 calls/, "status = 'paused'"],
  ])('frees slots with %s, and leaves calls that sleep or make progress', async (verb, step, result) => {
    const name = `Slots_${verb}`
    const definitions = [job(name, broken)]
    await using endpoint = await serveServices(definitions, bench)
    await bench.developer.register(endpoint)
    const healthy = await asleep(name)
    // A call that is suspended in a slow step would give up its slot.
    await bench.developer.admin('PATCH', `/services/${name}`, { inactivity_timeout: '5m' })
    const working = await bench.send(name, 'loop', slots - 6)
    const hanging = await bench.send(name, 'hang', 6)
    await bench.until([...working, ...hanging], 'pinned_deployment_id IS NOT NULL')
    await bench.until(hanging, "modified_at < now() - INTERVAL '3 seconds'")
    if (verb === 'move') await bench.deploy(job(name, fixed))
    const waiting = await bench.send(name, 'end', 1)
    const { actions } = await bench.found('calls-start some-wait')
    await bench.follow(actions, step, healthy)
    const needsRestart = verb !== 'kill' && version !== defaultVersion
    if (needsRestart) await endpoint[Symbol.asyncDispose]()
    await using _restarted = needsRestart ? await serveServices(definitions, endpoint) : null
    await bench.until(hanging, result)
    await bench.until(waiting, succeeded)
    await bench.until(working, "status = 'invoked'")
    if (verb !== 'move') return
    const next = await bench.found('calls-succeed paused', '6 calls')
    const paused = working.slice(0, 1)
    await pause(...paused)
    await pauseAsleep(healthy[0])
    await bench.follow(next.actions, moves, [...healthy, ...paused])
    await bench.until(hanging, succeeded)
  })

  it('resumes or moves the paused calls that keep a deployment from being removed', async () => {
    const old = await bench.deploy(job('Drain', broken, { retryPolicy: retries.never }))
    const healthy = await asleep('Drain')
    const paused = await bench.send('Drain', 'step-and-fail', 2)
    await bench.until(paused, "status = 'paused'")
    const latest = await bench.deploy(job('Drain', fixed))
    const { nextSteps } = await bench.ask<Answer>('can-i', 'remove', 'deployment', old)
    await bench.follow(nextSteps, /resume the 2 paused calls/, healthy)
    await bench.until(paused, `status = 'paused' AND ${hasPausedTwice}`)
    await bench.follow(nextSteps, /move the 2 paused calls/, healthy)
    await bench.until(paused, `${succeeded} AND pinned_deployment_id = '${latest}'`)
  })

  it('moves calls that never end, so that their deployment can be removed', async () => {
    const old = await bench.deploy(job('Loop', broken, { inactivityTimeout: 60_000 }))
    const endless = await bench.send('Loop', 'loop', 2)
    await bench.until(endless, `pinned_deployment_id = '${old}'`)
    await bench.deploy(job('Loop', fixed))
    const healthy = await asleep('Loop')
    const { nextSteps } = await bench.ask<Answer>('can-i', 'remove', 'deployment', old)
    await bench.follow(nextSteps, /^First pause/, healthy)
    await bench.until(endless, "status = 'paused'")
    await bench.follow(nextSteps, /Then move|^Then resume, so/, healthy)
    await bench.until(endless, succeeded)
    expect(await bench.ask('can-i', 'remove', 'deployment', old)).toMatchObject({ exitCode: 0 })
  })

  it.each([
    [
      'denied',
      'Restate is denied access to',
      (response: Http2ServerResponse) => response.writeHead(401).end(),
    ],
    ['unavailable', 'The endpoint of', (response: Http2ServerResponse) => response.writeHead(502).end()],
    ['broken', 'Requests to', (response: Http2ServerResponse) => response.stream.close(2)],
  ])('does not call an endpoint unreachable if it answers: %s', async (message, summary, answer) => {
    const serve = createEndpointHandler({ services: [job(message, fixed)], logger: () => undefined })
    const proxy = { isBroken: true }
    await using endpoint = await serveEndpoint((request, response) => {
      request.stream.on('error', () => undefined)
      if (proxy.isBroken && request.method === 'POST') answer(response)
      else serve(request, response)
    }, bench)
    await bench.developer.register(endpoint)
    const calls = await bench.send(message, 'end', 3)
    const { report } = await bench.found(`deployments-answer ${message}`, `${summary} ${message}`)
    expect(JSON.stringify(report)).not.toContain('cannot reach')
    proxy.isBroken = false
    await bench.until(calls, succeeded)
  })

  it('blames the old address after a fix was registered, and shows neither its password nor its query', async () => {
    const definition = job('Moved', fixed, { retryPolicy: retries.rare })
    const serve = createEndpointHandler({
      services: [definition],
      bidirectional: false,
      logger: () => undefined,
    })
    const server = createServer(serve).listen(0, bench.hostAddress)
    await once(server, 'listening')
    const host = `${bench.hostAddress}:${(server.address() as AddressInfo).port}`
    const uri = `http://ann:hunter2@${host}/?key=hunter2`
    const old = await bench.developer.register({ uri }, { use_http_11: true })
    await server[Symbol.asyncDispose]()
    const calls = await bench.send('Moved', 'end', 3)
    await bench.until(calls, hasFailed(2))
    const down = await bench.found(
      'deployments-answer silent',
      `Restate cannot reach Moved at http://${host}/`,
    )
    expect(JSON.stringify(down.report)).not.toContain('hunter2')

    await bench.deploy(definition)
    const { report, details, actions } = await bench.found('calls-succeed next-attempt', '3 calls wait')
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ severity: 'high' }] })
    expect(details).toContain(`Last error, on ${old}: RT0010`)
    await bench.follow(actions, /resume the 3 calls/, await asleep('Moved'))
    await bench.until(calls, succeeded)
  })

  it('does not report calls as failing after their handler has recovered', async () => {
    const code = { isBroken: true }
    await bench.deploy(job('Back', code, { retryPolicy: retries.rare }))
    const healthy = await asleep('Back')
    const calls = await bench.send('Back', 'step-and-fail', 3)
    await bench.until(calls, hasFailed(2))
    code.isBroken = false
    await bench.until(await bench.send('Back', 'step-and-fail', 1), succeeded)
    const { report, actions } = await bench.found('calls-succeed next-attempt', '3 calls wait')
    expect(report).toMatchObject({ verdict: 'ok', findings: [{ severity: 'info' }] })
    await bench.follow(actions, /resume the 3 calls/, healthy)
    await bench.until(calls, succeeded)
  })
})
