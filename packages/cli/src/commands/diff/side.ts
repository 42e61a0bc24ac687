import { randomUUID } from 'node:crypto'
import {
  type ComparedRun,
  contentsOfSnapshot,
  type PlannedCollector,
  readRegistry,
  recordedSource,
  runChecks,
} from '@restate-preflight/engine'
import { PreflightError } from '@restate-preflight/core'
import { formatUtcSecond, snapshotFormat, type Recording } from '@restate-preflight/core/host'
import type { Settings } from '@restate-preflight/config'
import { parseAnyReport } from '../../stored/files.ts'
import type { Judging } from '../../check/judging.ts'
import type { Progress } from '../../output/progress.ts'
import { openSource, readSourceText, parseSavedSnapshot, withSettings } from '../../connect/source.ts'
import { withLocalNode } from '../../connect/with-nodes.ts'

export interface SideContext {
  /** The settings for these addresses, or for the cluster that the user selected. */
  readonly settingsOf: (addresses?: readonly string[]) => Settings
  readonly judging: Judging
  readonly collectors: readonly PlannedCollector[]
  readonly signal: AbortSignal
  readonly progress: Progress
}

/**
 * One side of a comparison: `@` or `@ADDRESS` for the current state of a cluster, or else a file with a report, a snapshot or a
 * capture. Snapshots and captures are checked with the current checks.
 * @throws PreflightError RP1001 for an address, RP1007 for one without @, RP1201 to RP1204, RP1213 or RP1214 for a file.
 */
export const readSide = async (word: string, context: SideContext): Promise<ComparedRun> => {
  if (word.startsWith('@')) return liveSide(word.slice(1), context)
  if (/^https?:\/\//.test(word))
    throw new PreflightError('RP1007', `"${word}" is not a file. To read a cluster, use @${word}.`)
  const text = await readSourceText(word)
  if (!isSnapshot(text)) {
    const report = await parseAnyReport(text, word)
    return {
      name: `the report ${word} from ${formatUtcSecond(report.run.endedAt)}`,
      kind: 'report',
      report,
      contents: null,
    }
  }
  const recording = await parseSavedSnapshot(text, word)
  return {
    name: `the snapshot ${word} from ${formatUtcSecond(recording.takenAt)}`,
    kind: 'snapshot',
    ...(await judged(withSettings(recordedSource(recording), context.settingsOf(undefined)), context)),
  }
}

const liveSide = async (given: string, context: SideContext): Promise<ComparedRun> => {
  const { settingsOf, progress, collectors } = context
  const chosen = await withLocalNode(settingsOf(given === '' ? undefined : given.split(',')))
  await using source = await openSource(chosen, undefined, progress, collectors)
  const side = await judged(source, context)
  const addresses = chosen.addresses.length > 0 ? chosen.addresses : side.report.run.addresses
  return { name: `the cluster at ${addresses.join(', ')}`, kind: 'cluster', ...side }
}

const judged = async (
  source: Parameters<typeof runChecks>[0]['source'],
  { judging, signal, progress }: SideContext,
): Promise<Omit<ComparedRun, 'name' | 'kind'>> => {
  const { report, recording } = await runChecks({
    ...judging,
    settleMs: 0,
    source,
    runId: randomUUID(),
    signal,
    onWait: progress.waiting,
  })
  progress.done()
  return { report, contents: contentsIn(recording), registry: readRegistry(recording) }
}

const contentsIn = (recording: Recording): ComparedRun['contents'] => {
  const contents = contentsOfSnapshot(recording)
  return contents.size === 0 ? null : contents
}

/** The key can be anywhere, because tools such as `jq -S` sort keys. Text that is not JSON is rejected later by the parser. */
const isSnapshot = (text: string): boolean => new RegExp(`"format"\\s*:\\s*"${snapshotFormat}"`).test(text)
