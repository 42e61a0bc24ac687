// @module-tag depth
// @module-tag slow
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lacksServer, serveServices } from '@restate-preflight/local-cluster'
import {
  type Context,
  object,
  type ObjectContext,
  service,
  workflow,
  type WorkflowContext,
  type WorkflowSharedContext,
} from '@restatedev/restate-sdk'
import { describe, expect, it } from 'vitest'
import { startOwnServer } from '../../src/own-server.ts'
import { stepsText } from '../../src/preflight.ts'

type Server = Awaited<ReturnType<typeof startOwnServer>>

/** Each `Loop` starts a `Job` in every round. `needsReview` decides by its number whether a job waits for a person. */
const createCode = (needsReview: (job: number) => boolean, countJob: () => number) => {
  const run = async (context: WorkflowContext, job: number): Promise<void> => {
    if (await context.run('assess', () => needsReview(job))) await context.promise('review')
  }
  const start = async (context: ObjectContext): Promise<void> => {
    for (;;) {
      const job = await context.run('next', countJob)
      context.workflowSendClient<{ run: typeof run }>({ name: 'Job' }, String(job)).run(job)
      await context.sleep(1_500)
    }
  }
  return [object({ name: 'Loop', handlers: { start } }), workflow({ name: 'Job', handlers: { run } })]
}

/** Starts three loops, and waits for 90 jobs. `release` restarts the service in place, and registers it by force. */
const startLoops = async (
  { running, node, developer, until }: Server,
  needsReview: (job: number) => boolean,
) => {
  let jobs = 0
  const countJob = (): number => jobs++
  let endpoint = running.use(await serveServices(createCode(needsReview, countJob), node))
  await developer.register(endpoint)
  const start = () => Promise.all(['a', 'b', 'c'].map((key) => developer.send(`Loop/${key}/start`)))
  const loops = await start()
  await until(90, "target_service_name = 'Job'")
  const release = async (next = needsReview): Promise<void> => {
    await endpoint[Symbol.asyncDispose]()
    endpoint = running.use(await serveServices(createCode(next, countJob), endpoint))
    await developer.register(endpoint, { force: true })
  }
  return { loops, start, release }
}

/** Each order waits for this promise. The shop resolves `approval` at once for four of five orders. */
const createOrders = (promise: string) => {
  const run = async (context: WorkflowContext): Promise<void> => void (await context.promise(promise))
  const approve = (context: WorkflowSharedContext): Promise<void> => context.promise('approval').resolve()
  const order = async (context: Context, id: number): Promise<void> => {
    const client = context.workflowSendClient<{ run: typeof run; approve: typeof approve }>(
      { name: 'Order' },
      String(id),
    )
    client.run()
    if (id % 5 !== 0) client.approve()
  }
  return [
    service({ name: 'Shop', handlers: { order } }),
    workflow({ name: 'Order', handlers: { run, approve } }),
  ]
}

interface Verified {
  readonly nextSteps: Parameters<typeof stepsText>[0]
}

const verify = async ({ ask }: Server, ...args: readonly string[]): Promise<Verified> =>
  JSON.parse((await ask('verify', '-o', 'json', ...args)).stdout) as Verified

describe.for(['1.8.1', '1.6.2'] as const)('verify on Restate %s', (version) => {
  // Not every version has a build for every platform.
  const test = it.skipIf(lacksServer(version))

  test('passes unchanged code whose calls wait for a review, but not code that loses its signal', async () => {
    const server = await startOwnServer({ version })
    // A lull shows how quick the other jobs are, so that those which wait count as late.
    const { release } = await startLoops(server, (job) => job % 4 === 0 && (job < 30 || job >= 54))
    await release()
    expect(await verify(server, '--for', '40s')).toMatchObject({
      exitCode: 0,
      notes: expect.arrayContaining([expect.stringContaining('wait for the promise or signal "review"')]),
    })
    await release(() => true)
    expect(await verify(server, '--for', '30s')).toMatchObject({
      exitCode: 3,
      because: 'more calls to Job/run wait for the promise or signal "review" than before',
    })
  })

  test('passes a young workflow whose orders wait, and is undecided after its promise is renamed', async () => {
    const server = await startOwnServer({ version })
    const { deploy, keepCalling, until, judged } = server
    const findProblems = async (...args: readonly string[]) =>
      (await judged(...args)).findings.filter(({ check }) => check === 'services/calls-succeed')
    await deploy(...createOrders('approval'))
    keepCalling('Shop/order', 250)
    await until(60, "target = 'Shop/order'")
    await deploy(...createOrders('approval'))
    expect(await verify(server)).toMatchObject({ exitCode: 0 })
    expect(await findProblems()).toEqual([])

    await deploy(...createOrders('approved'))
    const report = await verify(server, '--for', '20s')
    expect(report).toMatchObject({
      exitCode: 3,
      because: 'more calls to Order/run wait for the promise or signal "approved" than before',
    })
    expect(await judged()).toMatchObject({
      gate: { exitCode: 3 },
      findings: expect.arrayContaining([
        expect.objectContaining({ message: 'more-waits', details: expect.stringContaining('"approved"') }),
      ]),
    })

    const [, setting = ''] = /`(.*)`/.exec(stepsText(report.nextSteps)) ?? []
    await using folder = await mkdtempDisposable(join(tmpdir(), 'waits-'))
    const config = join(folder.path, 'config.yaml')
    await writeFile(config, setting)
    expect(await verify(server, '--config', config)).toMatchObject({ exitCode: 0 })
    expect(await findProblems('--config', config)).toEqual([])
  })

  test('passes endless loops that were cancelled for the release, and started again', async () => {
    const server = await startOwnServer({ version })
    const { loops, start, release } = await startLoops(server, () => false)
    for (const id of loops) await server.developer.admin('PATCH', `/invocations/${id}/cancel`)
    await server.until(3, "target_service_name = 'Loop' AND status = 'completed'")
    await release()
    await start()
    expect(await verify(server)).toMatchObject({ exitCode: 0, rule: 'no-worse' })
  })
})
