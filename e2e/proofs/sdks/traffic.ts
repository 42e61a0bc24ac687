import { setTimeout as delay } from 'node:timers/promises'
import { startRelay } from '@restate-preflight/local-cluster/harness'
import type { Findings, Stage } from './stage.ts'

/** How long a call of `Jobs/poll` is retried before it succeeds. */
const pollMs = 20_000

/** Runs `check` and `verify` while calls poll, for a release of the same code and then for a broken one. */
export const proveTraffic = async (stage: Stage): Promise<Findings> => {
  // The first call of a process can take so long that a poll would need no retry.
  await stage.call('Jobs/work', 'job')
  const stop = new AbortController()
  const traffic = keepCalling(stage, stop.signal)
  await using stack = new AsyncDisposableStack()
  stack.defer(() => traffic)
  stack.defer(() => stop.abort())
  const check = () => stage.ask('check', 'services')
  const release = async (uri: string) => stage.ask('verify', await stage.register({ uri }), '--for', '1m')

  await stage.call('Jobs/poll', Date.now() + pollMs)
  await delay(pollMs / 2)
  const sameCode = stack.use(await startRelay(stage.before.uri))
  const healthy = { check: await check(), verify: await release(sameCode.url) }
  await stage.call('Jobs/work', 'job')
  const verify = await release(stage.after.uri)
  const call = stage.call('Jobs/work', 'job').then(
    () => true,
    () => false,
  )
  if (await Promise.race([call, delay(15_000, false)])) throw new Error('The broken release serves calls.')
  const broken = { check: await check(), verify }

  const unless = (expected: number, reports: typeof healthy, what: string) =>
    Object.entries(reports).flatMap(([command, report]) =>
      report.exitCode === expected
        ? []
        : `${command} exits with ${report.exitCode} for ${what}: ${JSON.stringify(report).slice(0, 3_000)}`,
    )
  return {
    cells: {
      'check, polling': String(healthy.check.exitCode),
      'verify, polling': String(healthy.verify.exitCode),
      'check, broken': String(broken.check.exitCode),
      'verify, broken': String(broken.verify.exitCode),
    },
    harmful: unless(1, broken, 'a broken release'),
    wrong: unless(0, healthy, 'healthy polling'),
  }
}

const keepCalling = async (stage: Stage, signal: AbortSignal): Promise<void> => {
  while (!signal.aborted) {
    await stage.send('Jobs/work', { input: 'job' })
    await stage.send('Jobs/poll', { input: Date.now() + pollMs })
    await delay(1_000)
  }
}
