import { parseDeploymentAddress } from '@restate-preflight/cluster/deployments'
import { elapsed } from '@restate-preflight/core/host'
import { systemClock, verify, type VerifyInput, type VerifyReport } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import type { CommandRun } from '../running/command-run.ts'

/**
 * Watches the deployment with this ID, address or service, or else the newest, and shows the progress.
 * @throws PreflightError RP1050 or RP1052.
 */
export const verifyDeployment = async (
  run: CommandRun,
  name: string | undefined,
  input: Pick<VerifyInput, 'tool' | 'forMs' | 'minCalls' | 'since' | 'waitMs' | 'overlapMs'>,
): Promise<VerifyReport> => {
  const deployment = name === undefined || /^[\w.-]+$/.test(name) ? name : parseDeploymentAddress(name).shown
  await using source = await run.open()
  return await verify({
    ...input,
    deployment: deployment ?? null,
    source,
    signal: run.signal,
    clock: systemClock,
    onProgress: progressOf(run),
  })
}

const logEveryMs = 10_000

/** In a log, which has no status line, it prints a line now and then, if the reason has changed. */
const progressOf = ({ streams, progress }: CommandRun): VerifyInput['onProgress'] => {
  if (streams.stderr.isTerminal) return ({ because, leftMs }) => progress.blocked(because, leftMs)
  let [nextMs, last] = [0, '']
  return ({ because, leftMs }) => {
    if (performance.now() < nextMs || because === last) return
    last = because
    nextMs = performance.now() + logEveryMs
    process.stderr.write(`Waiting up to ${elapsed(leftMs)}, because ${printable(because)}.\n`)
  }
}
