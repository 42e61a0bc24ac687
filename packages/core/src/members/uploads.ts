import type { MemberRead } from '../model/index.ts'
import { type Series, readNodeSeries } from './intervals.ts'
import { memberThresholds as limits } from './thresholds.ts'

/** How many uploads of snapshots have failed on a node during the reads, since its last success. 0 if they are too few to count. */
export const failedUploadsOf = (reads: readonly MemberRead[], node: string): number => {
  const now = reads.at(-1)?.nodes.find((own) => own.node === node)
  return now === undefined ? 0 : countFailures(readNodeSeries(reads, now))
}

/** Whether a further read can show that the uploads of any node keep failing. */
export const needsReadOfUploads = (reads: readonly MemberRead[]): boolean => {
  const nodes = reads.at(-1)?.nodes ?? []
  return nodes.some((node) => mayFailUploads(readNodeSeries(reads, node)))
}

/** Whether an upload has failed, and only a further read shows whether that goes on. */
export const mayFailUploads = (series: Series): boolean => {
  const first = series[0]?.uploads
  const previous = series.at(-2)?.uploads
  const latest = series.at(-1)?.uploads
  if (latest === undefined || latest.failed === 0) return false
  const isKnownToFail = countFailures(series) > 0
  if (isKnownToFail) return false
  const hasJustFailed = latest.failed > (previous?.failed ?? 0)
  if (hasJustFailed) return true
  // Restate can take longer than the pause between two reads to repeat an upload.
  const hasSucceeded = first?.succeeded !== latest.succeeded
  return !hasSucceeded && series.length < limits.patientReads
}

/** The failures since the last success. A run can be too short for several attempts, so earlier failures count toward the limit. */
const countFailures = (series: Series): number => {
  const latest = series.at(-1)?.uploads
  if (latest === undefined || latest.failed < limits.failedUploads) return 0
  const afterLastSuccess = series.find((read) => read?.uploads?.succeeded === latest.succeeded)?.uploads
  return latest.failed - (afterLastSuccess?.failed ?? 0)
}
