import {
  type LoadedConfig,
  type ScheduledProfile,
  schedulesOf,
  type ServeFlags,
  serveSettings,
  type SettingFlags,
  type Settings,
} from '@restate-preflight/config'
import { withoutCredentials } from '@restate-preflight/core/host'
import type { History } from '@restate-preflight/history'
import type { WatchedCluster, Schedule, Setup } from '@restate-preflight/server'
import { facts } from '@restate-preflight/core'
import type { Judging } from '../../check/judging.ts'
import { prepare, type Prepared, loadRunWaivers } from '../../plugins/prepare.ts'
import { sharePlans } from '../../plugins/shared-plans.ts'
import { checkPage } from '../../help/check-page.ts'
import { completerOf, createSchedule } from './schedule.ts'
import { addressInKubernetes } from '../../connect/gateway.ts'

export interface SetupInput {
  readonly loaded: LoadedConfig
  readonly flags: ServeFlags & SettingFlags & { readonly environment?: string | undefined }
  /** Whether the command line selects a profile or checks. */
  readonly hasSelection: boolean
  /** The settings of a cluster. They have what the command line selects, unless a profile is given. */
  readonly settingsOf: (cluster: string | undefined, profile?: string) => Settings
  /** The flags and arguments that can change the result of a check. */
  readonly selection: object
  readonly history: History
  readonly now: () => number
  readonly tool: Omit<Judging['tool'], 'plugins'>
}

/**
 * The clusters and schedules of a configuration.
 * @throws PreflightError if its settings, plugins or waivers are invalid.
 */
export const setupOf = async (input: SetupInput): Promise<Setup> => {
  const { loaded, flags, settingsOf, selection, history, now, tool } = input
  const settings = serveSettings(loaded, flags, process.env)
  const names = Object.keys(loaded.config.clusters ?? {})
  const isOne =
    flags.cluster !== undefined ||
    flags.address !== undefined ||
    flags.namespace !== undefined ||
    flags['admin-url'] !== undefined ||
    flags.environment !== undefined ||
    names.length === 0
  let plugins: Prepared['plugins'] = []
  const preparedFor = sharePlans(loaded, async (own): Promise<Prepared> => {
    const prepared = await prepare(loaded, own, { read: [facts.memberReads], forServe: true })
    // Later errors in this file only affect single checks.
    await loadRunWaivers(loaded, own, prepared.plugins)
    plugins = prepared.plugins
    return prepared
  })
  const watchedClusterOf = async (cluster: string | undefined): Promise<WatchedCluster> => {
    const common = settingsOf(cluster)
    const selected = input.hasSelection || common.profile !== 'default' ? common.profile : undefined
    const [first, ...others] = await schedulesOf(loaded.config, common.cluster, {
      profile: selected,
      interval: settings.interval,
    })
    const resolveProfile = (profile: string): Settings =>
      profile === common.profile ? common : settingsOf(cluster, profile)
    const scheduled = async ({ profile, ...rhythm }: ScheduledProfile, readsTrimPoints: boolean) => {
      const own = resolveProfile(profile)
      return createSchedule({
        ...rhythm,
        settings: own,
        prepared: await preparedFor(own),
        readsTrimPoints,
        loaded,
        selection,
        history,
        now,
        tool,
      })
    }
    const schedules: [Schedule, ...Schedule[]] = [
      await scheduled(first, ![first, ...others].some(({ profile }) => resolveProfile(profile).costly)),
    ]
    for (const other of others) schedules.push(await scheduled(other, false))
    return {
      name: common.cluster ?? 'default',
      key: common.cluster ?? (await keyOf(common)),
      label: loaded.config.clusters?.[common.cluster ?? '']?.label ?? null,
      schedules,
      complete: completerOf(common),
    }
  }
  const clusters: WatchedCluster[] = []
  for (const name of isOne ? [flags.cluster] : names) clusters.push(await watchedClusterOf(name))
  return { clusters, settings, explain: (check) => checkPage(plugins, check) }
}

/** Identifies a cluster that has no name. */
const keyOf = async (settings: Settings): Promise<string> =>
  settings.usesKubernetes
    ? addressInKubernetes(settings)
    : settings.addresses.map(withoutCredentials).join() || withoutCredentials(settings.adminUrl ?? '')
