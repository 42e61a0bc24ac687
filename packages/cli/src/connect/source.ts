import { facts } from '@restate-preflight/core'
import {
  collectedAt,
  completeCapture,
  ofCluster,
  parseRecording,
  type Recording,
  withFacts,
} from '@restate-preflight/core/host'
import {
  type PlannedCollector,
  recordedSource,
  type Report,
  type SnapshotSource,
} from '@restate-preflight/engine'
import type { Settings } from '@restate-preflight/config'
import { parseAnyReport } from '../stored/files.ts'
import { withFormerServices } from '../stored/former-services.ts'
import type { Progress } from '../output/progress.ts'
import { suspect } from '../saved/suspects.ts'
import { withOnlyErrorCodes } from './only-error-codes.ts'
import type { OpenSource } from './disposable-source.ts'

/**
 * The cluster in the settings with its custom facts, or a saved snapshot.
 * @throws PreflightError RP1001, RP1008, or RP1201 to RP1204.
 */
export const openSource = async (
  settings: Settings,
  file: string | undefined,
  progress: Progress,
  collectors: readonly PlannedCollector[],
  now?: () => number,
): Promise<OpenSource> =>
  withSettings(
    file === undefined ? await openCluster(settings, progress, collectors, now) : await openFile(file),
    settings,
  )

/** A source whose snapshots follow the settings `outages`, `callErrors` and `etcdMaxRequestBytes`. */
export const withSettings = <Source extends SnapshotSource>(source: Source, settings: Settings): Source => {
  const { outageLimits, callErrors, etcdMaxRequestBytes } = settings
  return {
    ...source,
    collect: async (request) => {
      const read = await source.collect(request)
      const snapshot = callErrors === 'code' ? withOnlyErrorCodes(read) : read
      if (outageLimits.length === 0 && etcdMaxRequestBytes === null) return snapshot
      return withFacts(snapshot, {
        ...(outageLimits.length > 0 &&
          ofCluster(facts.outageLimits, collectedAt(outageLimits, snapshot.endedAt))),
        ...(etcdMaxRequestBytes !== null &&
          ofCluster(facts.etcdLimit, collectedAt(etcdMaxRequestBytes, snapshot.endedAt))),
      })
    },
  }
}

const openCluster = async (
  settings: Settings,
  progress: Progress,
  collectors: readonly PlannedCollector[],
  now: (() => number) | undefined,
): Promise<OpenSource> => {
  const live = await (await import('./live-source.ts')).openLive(settings, progress, now)
  return collectors.length === 0
    ? live
    : (await import('./own-facts.ts')).collecting(live, settings, collectors, now)
}

const openFile = async (file: string): Promise<OpenSource> => ({
  ...recordedSource(await readRecording(file)),
  [Symbol.asyncDispose]: async () => {},
})

/**
 * Reads a saved snapshot or capture, which may be compressed.
 * @throws PreflightError RP1201 to RP1204, or RP1213 if it was modified.
 */
export const readRecording = async (file: string): Promise<Recording> =>
  parseSavedSnapshot(await readSourceText(file), file)

/**
 * Parses a saved snapshot or capture.
 * @throws PreflightError RP1202 to RP1204, or RP1213 if it was modified.
 */
export const parseSavedSnapshot = async (text: string, file: string): Promise<Recording> => {
  const recording = parseRecording(text, file)
  if (!('integrity' in recording) && recording.capture === undefined) return withFormerServices(recording)
  const { unsealed } = await import('../saved/integrity.ts')
  return withFormerServices(completeCapture(unsealed(recording, file)))
}

/**
 * Reads a saved report.
 * @throws PreflightError RP1201, RP1202 or RP1214.
 */
export const readReport = async (file: string): Promise<Report> =>
  parseAnyReport(await readSourceText(file), file)

/**
 * Reads the text of a saved snapshot, capture or report.
 * @throws PreflightError RP1201, RP1202 or RP1026.
 */
export const readSourceText = async (file: string): Promise<string> => {
  const { readSavedFile } = await import('../saved/read-saved-file.ts')
  suspect(file)
  return readSavedFile(file)
}
