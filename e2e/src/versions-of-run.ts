import { availableVersions, defaultVersion, type ServerVersion } from '@restate-preflight/local-cluster'
import { isRecording } from './preflight.ts'

/** Whether `.ci/weekly short` runs the tests. List each file that depends on this under `repeatedTests` in tools/long-tests.mjs. */
export const isRepeat = process.env['PREFLIGHT_REPEAT'] === '1'

/** For cases that hardly differ between servers: the newest for each change, and the older ones before a release. */
export const versionsOfRun = (): readonly ServerVersion[] =>
  availableVersions().filter((version) => isRecording || isRepeat === (version !== defaultVersion))
