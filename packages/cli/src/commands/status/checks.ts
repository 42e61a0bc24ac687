import type { LoadedConfig, Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import type { WaiverSet } from '@restate-preflight/engine'
import { formatCommandError } from '../../running/errors.ts'
import { prepare, type Prepared, loadRunWaivers } from '../../plugins/prepare.ts'
import type { StreamTraits } from '../../output/streams.ts'

/** The checks whose failures `status` shows. */
export interface StatusChecks {
  readonly prepared: Prepared
  readonly waivers: WaiverSet | undefined
}

const noChecks: StatusChecks = {
  prepared: { plugins: [], plan: { planned: [], left: [] }, collectors: [], config: {} },
  waivers: undefined,
}

/**
 * The checks of the profile, without the costly ones. During an incident, a broken plugin or waiver file must not hide the state of the
 * nodes, so it is only a warning.
 */
export const prepareStatus = async (
  loaded: LoadedConfig,
  settings: Settings,
  stderr: StreamTraits,
): Promise<StatusChecks> => {
  try {
    const prepared = await prepare(loaded, { ...settings, costly: false })
    return { prepared, waivers: await loadRunWaivers(loaded, settings, prepared.plugins) }
  } catch (error) {
    if (!PreflightError.is(error)) throw error
    process.stderr.write(`No checks were run:\n${formatCommandError(error, [], stderr)}`)
    return noChecks
  }
}
