import { parseDeploymentAddress, withDeploymentFacts } from '@restate-preflight/cluster/deployments'
import type { Settings } from '@restate-preflight/config'
import { elapsed } from '@restate-preflight/core/host'
import { systemClock, verify, type VerifyInput, type VerifyReport } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import { adminOptionsOf } from '../connect/admin-options.ts'
import type { CommandRun } from '../running/command-run.ts'
import { gatewayOf } from '../connect/gateway.ts'
import { withOnlyErrorCodes } from '../connect/only-error-codes.ts'

/**
 * Watches the deployment with this ID or address, or else the newest, and shows the progress.
 * @throws PreflightError RP1050 or RP1052.
 */
export const verifyDeployment = async (
  run: CommandRun,
  settings: Settings,
  name: string | undefined,
  input: Pick<VerifyInput, 'tool' | 'forMs' | 'minCalls'>,
): Promise<VerifyReport> => {
  const deployment = name === undefined || name.startsWith('dp_') ? name : parseDeploymentAddress(name).shown
  await using source = await run.open()
  await using gateway = await gatewayOf(settings)
  const options = adminOptionsOf(settings, gateway)
  return await verify({
    ...input,
    deployment: deployment ?? null,
    source,
    withCalls: async (snapshot, request, signal) => {
      const read = await withDeploymentFacts(snapshot, { fact: 'calls', request }, options, signal)
      return settings.callErrors === 'code' ? withOnlyErrorCodes(read) : read
    },
    signal: run.signal,
    clock: systemClock,
    onProgress: progressOf(run),
  })
}

const logEveryMs = 10_000

/** In a log, which has no status line, it prints a line now and then. */
const progressOf = ({ streams, progress }: CommandRun): VerifyInput['onProgress'] => {
  if (streams.stderr.isTerminal) return ({ because, leftMs }) => progress.blocked(because, leftMs)
  let nextMs = Infinity
  return ({ because, leftMs }) => {
    if (leftMs > nextMs) return
    nextMs = leftMs - logEveryMs
    process.stderr.write(`Waiting up to ${elapsed(leftMs)}, because ${printable(because)}.\n`)
  }
}
