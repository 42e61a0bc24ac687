import { lacksServer, serveServices } from '@restate-preflight/local-cluster'
import { object, type ObjectContext, workflow, type WorkflowContext } from '@restatedev/restate-sdk'
import { describe, expect, it } from 'vitest'
import { startOwnServer } from '../../src/own-server.ts'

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
const startLoops = async ({ running, developer, until }: Server, needsReview: (job: number) => boolean) => {
  let jobs = 0
  const countJob = (): number => jobs++
  let endpoint = running.use(await serveServices(createCode(needsReview, countJob)))
  await developer.register(endpoint)
  const start = () => Promise.all(['a', 'b', 'c'].map((key) => developer.send(`Loop/${key}/start`)))
  const loops = await start()
  await until(90, "target_service_name = 'Job'")
  const release = async (next = needsReview): Promise<void> => {
    await endpoint[Symbol.asyncDispose]()
    endpoint = running.use(await serveServices(createCode(next, countJob), endpoint.port))
    await developer.register(endpoint, { force: true })
  }
  return { loops, start, release }
}

const verify = async ({ ask }: Server): Promise<unknown> =>
  JSON.parse((await ask('verify', '-o', 'json')).stdout)

describe.for(['1.8.1', '1.6.2'] as const)('verify on Restate %s', (version) => {
  // Not every version has a build for every platform.
  const test = it.skipIf(lacksServer(version))

  test('passes unchanged code whose calls wait for a review, and fails code that loses its signal', async () => {
    const server = await startOwnServer({}, version)
    // A lull shows how quick the other jobs are, so that those which wait count as late.
    const { release } = await startLoops(server, (job) => job % 4 === 0 && (job < 30 || job >= 54))
    await release()
    expect(await verify(server)).toMatchObject({
      exitCode: 0,
      notes: expect.arrayContaining([expect.stringContaining('for the promise or signal "review", as ')]),
    })
    await release(() => true)
    expect(await verify(server)).toMatchObject({ exitCode: 1, rule: 'does-worse' })
  })

  test('passes endless loops that were cancelled for the release, and started again', async () => {
    const server = await startOwnServer({}, version)
    const { loops, start, release } = await startLoops(server, () => false)
    for (const id of loops) await server.developer.admin('PATCH', `/invocations/${id}/cancel`)
    await server.until(3, "target_service_name = 'Loop' AND status = 'completed'")
    await release()
    await start()
    expect(await verify(server)).toMatchObject({ exitCode: 0, rule: 'no-worse' })
  })
})
