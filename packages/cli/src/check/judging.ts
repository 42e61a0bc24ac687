import { type RunInput, selectCluster, type WaiverSet } from '@restate-preflight/engine'
import type { Settings } from '@restate-preflight/config'
import type { Prepared } from '../plugins/prepare.ts'

/** The options for all runs of a command, as used by runChecks. */
export type Judging = Pick<
  RunInput,
  'plan' | 'policy' | 'waivers' | 'confirm' | 'settleMs' | 'tool' | 'profile' | 'cluster'
>

/** The same from the settings, with the planned checks. */
export const judgingOf = (
  settings: Settings,
  { plan, plugins }: Prepared,
  waivers: WaiverSet | undefined,
  tool: Omit<Judging['tool'], 'plugins'>,
): Judging => ({
  plan,
  policy: settings,
  waivers: waivers && selectCluster(waivers, settings),
  confirm: settings.confirm,
  settleMs: settings.settleMs,
  tool: { ...tool, plugins: plugins.map(({ name, version }) => ({ name, version })) },
  profile: settings.profile,
  cluster: settings.cluster,
})
