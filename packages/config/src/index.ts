export { parseDuration, parsePeriod } from './duration.ts'
export { type FileLimits, checkJsonLimits, mebibyte, pastLimit } from './file/limits.ts'
export { hasEntry } from './file/exists.ts'
export { readAtMost } from './file/read-file.ts'
export { isLoopback, type Listen, parseListen } from './listen.ts'
export {
  findOwnConfig,
  type InspectedConfig,
  inspectConfig,
  loadConfig,
  type LoadedConfig,
  type LoadOptions,
} from './load-config.ts'
export { nearestWord } from '@restate-preflight/core/host'
export { builtinProfiles, profileNames, profileOf } from './profiles.ts'
export { resolveSettings } from './resolve-settings.ts'
export { mergeSchedules } from './schedules/merge-schedules.ts'
export { type Rhythm, type ScheduledProfile, schedulesOf } from './schedules/schedules.ts'
export {
  serveDefaults,
  type ServeFlags,
  type ServeSettings,
  serveSettings,
  type Webhook,
} from './serve-settings.ts'
export { type SettingRow, settingTable } from './setting-table.ts'
export {
  type RowName,
  type SettingFlags,
  settingRows,
  type Settings,
  type SettingsInput,
} from './settings.ts'
export {
  loadWaiverEditing,
  loadWaivers,
  readWaiversText,
  waiversFileName,
  waiversPath,
} from './waivers/load-waivers.ts'
export { readInstant } from './waivers/instant.ts'
export { formatPath, combineMistakes, shortPath } from './validation/refusal.ts'
export { checkMistakes, validateChecks } from './validate-checks.ts'
export { type Mistake } from './mistake.ts'
export { outputMistakes, validateOutput } from './validate-output.ts'
export type { Located } from './file/located-yaml.ts'
export { readLocatedYaml } from './file/read-file.ts'
export { applyClusterChecks } from './cluster-checks.ts'
export { configWarnings } from './warnings.ts'
