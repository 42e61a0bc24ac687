import {
  describeOtherCluster,
  useByClock,
  type Report,
  type Waiver,
  type WaiversReport,
  type WaiverSet,
} from '@restate-preflight/engine'
import type { Instant } from '@restate-preflight/core/model'

/**
 * The waivers of a file with their state. The state depends on the current time and, for waivers that have not expired, on the report.
 */
export const listedWaivers = (
  { file, waivers }: WaiverSet,
  report: Report | null,
  now: Instant,
  clusterNames: readonly string[] = [],
): WaiversReport => ({
  file,
  entries: waivers.map((waiver) => {
    const { id, check, cluster, reason, owner, ticket, severity, maxMagnitude, expiresAt } = waiver
    const byClock = useByClock(waiver, now)
    const reported = report?.waivers?.entries.find((entry) => entry.id === id)
    const fields = {
      id,
      check,
      ...(cluster !== null && { cluster }),
      reason,
      owner,
      ticket,
      severity,
      maxMagnitude,
      expiresAt,
    }
    if (waiver.isForSelectedCluster === false)
      return { ...fields, state: 'elsewhere', because: describeOtherCluster(waiver), findings: [] }
    if (byClock.state === 'expired' || report === null)
      return {
        ...fields,
        state: byClock.state,
        because: `${byClock.because}${describeFingerprint(waiver, clusterNames)}`,
        findings: [],
      }
    if (reported === undefined)
      return {
        ...fields,
        state: 'not-judged',
        because: 'the report was created without this waiver',
        findings: [],
      }
    // An old report does not know that a waiver expires soon.
    const { state, because } = reported.state === 'active' ? byClock : reported
    return { ...fields, state, because, findings: reported.findings }
  }),
})

/** Without a configured name, a waiver ends when its cluster is created again. */
const describeFingerprint = (
  { cluster, clusterFingerprint }: Waiver,
  clusterNames: readonly string[],
): string =>
  clusterFingerprint === undefined || clusterNames.includes(cluster ?? '')
    ? ''
    : `, while the cluster has the fingerprint ${clusterFingerprint}`
