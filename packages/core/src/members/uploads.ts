import type { MemberRead } from '../model/index.ts'
import { type Series, seriesOf } from './intervals.ts'
import { memberThresholds as limits } from './thresholds.ts'

/** How many uploads of snapshots have failed on a node during the reads, since its last success. 0 if they are too few to count. */
export const failedUploadsOf = (reads: readonly MemberRead[], node: string): number => {
  const now = reads.at(-1)?.nodes.find((own) => own.node === node)
  const failed = now === undefined ? 0 : countFailures(seriesOf(reads, now))
  return failed >= limits.failedUploads ? failed : 0
}

/** Whether an upload has failed, and only a further read shows whether that goes on. */
export const mayFailUploads = (series: Series): boolean => {
  const last = series.at(-1)?.uploads
  if (last === undefined || last.failed === 0 || countFailures(series) >= limits.failedUploads) return false
  if (last.failed > (series.at(-2)?.uploads?.failed ?? 0)) return true
  // Restate can take longer than the pause between two reads to repeat an upload.
  return series.length < limits.patientReads && series[0]?.uploads?.succeeded === last.succeeded
}

const countFailures = (series: Series): number => {
  const last = series.at(-1)?.uploads
  const first = series.find((own) => own?.uploads !== undefined && own.uploads.succeeded === last?.succeeded)
  return (last?.failed ?? 0) - (first?.uploads?.failed ?? 0)
}
