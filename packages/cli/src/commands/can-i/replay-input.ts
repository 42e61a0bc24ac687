import {
  type AdminOptions,
  type Candidate,
  parseDeploymentAddress,
} from '@restate-preflight/cluster/deployments'
import { PreflightError } from '@restate-preflight/core'
import type { ReplayInput } from '@restate-preflight/deployments'
import { systemClock } from '@restate-preflight/engine'
import { headersIn } from './deployment-question.ts'
import type { CommandRun } from '../../running/command-run.ts'

/**
 * The copy of a service, with the values of `--extra-header`.
 * @throws PreflightError RP1007 or RP1050.
 */
export const copyAt = (text: string, headers: readonly string[] | undefined): Candidate => {
  if (!text.trim().startsWith('arn:')) return { ...parseDeploymentAddress(text), headers: headersIn(headers) }
  throw new PreflightError(
    'RP1007',
    'Calls cannot be replayed on a Lambda function. Run its code as a local server, and use that URL.',
  )
}

/** The arguments that repeat a replay on this copy. Secrets become placeholders. */
export const repeatedArguments = (
  { address, shown, headers = {} }: Candidate,
  flags: { readonly limit?: string | undefined; readonly 'risk-executing-steps'?: boolean },
): readonly string[] => [
  shown === address ? shown : '<URL>',
  ...Object.keys(headers).flatMap((name) => ['--extra-header', `${name}=<VALUE>`]),
  ...(flags.limit === undefined ? [] : ['--limit', flags.limit]),
  ...(flags['risk-executing-steps'] === true ? ['--risk-executing-steps'] : []),
]

/** The parts of a replay that connect it to the copy, the cluster and the terminal. */
export const replayConnections = (
  { signal, progress }: CommandRun,
  copy: Candidate,
  options: AdminOptions,
): Pick<ReplayInput, 'address' | 'open' | 'signal' | 'clock' | 'onProgress'> => ({
  address: copy.shown,
  open: async (snapshot) => {
    // Its HTTP client takes long to load.
    const { openReplayer } = await import('@restate-preflight/cluster/replay')
    return openReplayer(snapshot, copy, options, signal)
  },
  signal,
  clock: systemClock,
  onProgress: (done, all) => progress.counting('replaying the open calls', done, all),
})
