import { parseDeploymentAddress, readBothManifests } from '@restate-preflight/cluster/deployments'
import type { Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import { verify, type VerifyInput, type VerifyReport } from '@restate-preflight/deployments'
import { systemClock } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import { adminOptionsOf } from '../../connect/admin-options.ts'
import { gatewayOf } from '../../connect/gateway.ts'
import type { CommandRun } from '../../running/command-run.ts'
import { showWaiting } from '../../running/show-waiting.ts'
import { type Operands, resolveOperands, smokeTestOf } from './smoke-command.ts'

/**
 * Watches the deployment with this ID, address or service, or else the newest, and shows the progress.
 * @throws PreflightError RP1018, RP1050 or RP1052.
 */
export const verifyDeployment = async (
  run: CommandRun,
  settings: Settings,
  operands: Operands,
  input: Pick<VerifyInput, 'tool' | 'forMs' | 'since' | 'waitMs' | 'overlapMs'>,
  minCallsOf: (hasSmokeTest: boolean) => number,
): Promise<VerifyReport> => {
  const named = deploymentIn(operands.name)
  await using source = await run.open()
  const common = { tool: input.tool, source, signal: run.signal, clock: systemClock }
  const { name, command, note } = await resolveOperands(
    operands,
    (word) =>
      verify({ ...common, deployment: word, forMs: 0, minCalls: 1 }).then(
        () => true,
        (error: unknown) => !(error instanceof PreflightError && error.code === errorCodes.noSuchDeployment),
      ),
    input.waitMs !== undefined,
  )
  if (note !== undefined) {
    run.progress.done()
    process.stderr.write(`${printable(note)}\n`)
  }
  await using gateway = await gatewayOf(settings)
  return await verify({
    ...input,
    ...common,
    deployment: named ?? deploymentIn(name),
    minCalls: minCallsOf(command.length > 0),
    smokeTest: smokeTestOf(command, run),
    readManifests: (snapshot, id) =>
      readBothManifests(snapshot, id, adminOptionsOf(settings, gateway), run.signal),
    onProgress: progressOf(run),
  })
}

/** An ID, a service or a host. */
const isWord = (name: string): boolean => /^[\w.-]+$/.test(name)

const deploymentIn = (name: string | undefined): string | null =>
  name === undefined || isWord(name) ? (name ?? null) : parseDeploymentAddress(name).shown

const progressOf = (run: CommandRun): VerifyInput['onProgress'] => {
  const show = showWaiting(run)
  let hasHinted = false
  return ({ because, leftMs, hint }) => {
    if (hint !== undefined && !hasHinted) {
      hasHinted = true
      run.progress.done()
      process.stderr.write(`${hint}\n`)
    }
    show(because, leftMs)
  }
}
