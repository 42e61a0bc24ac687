import { facts, nodeKey, valueOf } from '@restate-preflight/core'
import { shellWord } from '@restate-preflight/core/host'
import { settingNames } from '@restate-preflight/core/model'
import type { ClusterFit } from './compare-with-cluster.ts'
import { type Examination, settingProblem } from './examination.ts'
import { nodesWith, type Reading, type VersionJudge } from './image-version.ts'

/** The rules about delayed sends. It returns null if these nodes can turn on the setting. */
export type SettingsJudge = (
  change: Parameters<VersionJudge>[0] & { readonly setting: string },
) => ReturnType<VersionJudge>

/** Judges each setting that is on, unless its nodes already run with it. Such a setting can start a migration. */
export const compareTurnedOn = async (
  { applied, version }: Examination,
  reading: Reading,
  judge: SettingsJudge,
): Promise<readonly ClusterFit[]> => {
  const cluster = valueOf(reading.snapshot, facts.nodesConfiguration)
  if (cluster === undefined || version === null) return []
  const nodes = nodesWith(applied, cluster).map(({ id }) => id)
  const running = nodes.map((id) => valueOf(reading.snapshot, facts.settings, nodeKey(id)))
  const fits: ClusterFit[] = []
  for (const setting of settingNames) {
    const { value, origin } = applied?.get(setting) ?? {}
    if (value !== 'true' || running.every((own) => own?.[setting] === 'true')) continue
    const refusal = await judge({ ...reading, nodes: new Set(nodes), to: version, setting })
    if (refusal === null) continue
    const key = origin?.key ?? setting
    const rule = refusal.answer === 'no' ? 'delayed-sends' : 'sends-unread'
    const details = [`${refusal.because}.`]
    fits.push({
      problems: [settingProblem(rule, `${key} starts a migration`, { ...origin, key, details })],
      notes: [],
      steps: [...refusal.nextSteps, `To go ahead anyway, add --accept ${shellWord(key)}`],
    })
  }
  return fits
}
