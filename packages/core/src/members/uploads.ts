import type { MemberRead } from '../model/index.ts'
import { type Series, seriesOf } from './intervals.ts'
import { memberThresholds as limits } from './thresholds.ts'

/** How many uploads of snapshots have failed on a node during the reads, since its last success. 0 if they are too few to count. */
export const failedUploadsOf = (reads: readonly MemberRead[], node: string): number => {
  const now = reads.at(-1)?.nodes.find((own) => own.node === node)
  return now === undefined ? 0 : countFailures(seriesOf(reads, now))
}

/** Whether a further read can show that the uploads of a node keep failing. */
export const areUploadsInDoubt = (reads: readonly MemberRead[]): boolean =>
  (reads.at(-1)?.nodes ?? []).some((now) => mayFailUploads(seriesOf(reads, now)))

/** Whether an upload has failed, and only a further read shows whether that goes on. */
export const mayFailUploads = (series: Series): boolean => {
  const last = series.at(-1)?.uploads
  if (last === undefined || last.failed === 0 || countFailures(series) > 0) return false
  if (last.failed > (series.at(-2)?.uploads?.failed ?? 0)) return true
  // Restate can take longer than the pause between two reads to repeat an upload.
  return series.length < limits.patientReads && series[0]?.uploads?.succeeded === last.succeeded
}

/** A run can be too short for several attempts, so earlier failures count toward the limit. */
const countFailures = (series: Series): number => {
  const last = series.at(-1)?.uploads
  if (last === undefined || last.failed < limits.failedUploads) return 0
  const first = series.find((own) => own?.uploads !== undefined && own.uploads.succeeded === last.succeeded)
  return last.failed - (first?.uploads?.failed ?? 0)
}
