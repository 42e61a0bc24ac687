import type { Finding } from '@restate-preflight/core'
import { compareSeverity, isCounted } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import type { Report } from './report.ts'
import { isForCluster } from '../waive/waiver-cluster.ts'
import { isExpired } from '../waive/waiver-use.ts'
import { covers, type Waiver } from '../waive/waiver.ts'

/** The counted findings of a report, without those that were accepted by waivers added since. */
export const leftToAccept = (
  { findings, run, cluster, waivers: judged }: Report,
  waivers: readonly Waiver[],
  now: Instant,
): readonly Finding[] => {
  const known = new Set(judged?.entries.map(({ id }) => id))
  const added = waivers.filter(
    (waiver) =>
      !known.has(waiver.id) && !isExpired(waiver, now) && isForCluster(waiver, { ...run, ...cluster }),
  )
  return findings.filter((finding) => isCounted(finding) && !added.some((waiver) => accepts(waiver, finding)))
}

const accepts = (waiver: Waiver, finding: Finding): boolean =>
  covers(waiver, finding) &&
  (waiver.maxMagnitude === null || finding.magnitude <= waiver.maxMagnitude) &&
  (waiver.severity === null || compareSeverity(finding.severity, waiver.severity) <= 0)
