import type { LoadedConfig, Settings } from '@restate-preflight/config'
import type { Report, StatusReport } from '@restate-preflight/engine'
import { type History, historyReader, openHistory } from '@restate-preflight/history'
import type { Probe } from '@restate-preflight/server'
import { checkCluster } from '../check-cluster.ts'
import type { ClusterFlags } from '../cluster-flags.ts'
import { describeError } from '../errors.ts'
import { historyFileOf } from '../history/history-file.ts'
import { limitedSignal } from '../limited-signal.ts'
import { openRecorder } from '../history/recorder.ts'
import type { Judging } from '../judging.ts'
import { openOrExplain } from '../open-or-explain.ts'
import { type Prepared, waiversOf } from '../prepare.ts'
import { onSameCluster } from '../same-cluster.ts'
import { statusIn } from '../status/open.ts'
import type { StreamTraits } from '../streams.ts'

interface Probing {
  readonly loaded: LoadedConfig
  readonly prepared: Prepared
  readonly tool: Omit<Judging['tool'], 'plugins'>
  readonly stderr: StreamTraits
}

/** While a run is recorded, no request is answered. So it neither waits long for other processes, nor for the disk. */
const recording = { busyTimeoutMs: 500, synchronous: 'normal' } as const

/** Checks the cluster in the settings, and records each run. Each check connects again, like a new client of the cluster. */
export const probeOf = (
  name: string,
  settings: Settings,
  { loaded, prepared, tool, stderr }: Probing,
): Probe => {
  const readHistory = historyReader()
  return {
    name,
    timeoutMs: settings.timeoutMs,
    check: async (stopped, onStatus) => {
      using limited = limitedSignal(stopped, settings.timeoutMs)
      const { signal } = limited
      const completed = <R extends Report | StatusReport>(report: R): R =>
        onSameCluster(report, flagsFor(settings), settings)
      const { report } = await checkCluster({
        settings,
        prepared,
        // Read again, because waivers are added and expire.
        waivers: await waiversOf(loaded, settings, prepared.plugins),
        tool,
        open: () => openOrExplain(settings, prepared.collectors),
        openRecorder: () => openRecorder(settings, stderr, { ...recording, readHistory }),
        shouldRecord: () => !stopped.aborted,
        signal,
        // Without a pause, the report follows immediately.
        onPause: (snapshot) =>
          onStatus(completed(statusIn(snapshot, settings, { tool, withStore: false, signal }))),
      })
      return completed(report)
    },
  }
}

/** Readers of the dashboard may not have the configuration. */
const flagsFor = ({ addresses, adminUrl, singleAddress, tls }: Settings): ClusterFlags => ({
  address: addresses,
  'admin-url': adminUrl ?? undefined,
  'single-address': singleAddress,
  'tls-ca': tls.ca,
  'tls-cert': tls.cert,
  'tls-key': tls.key,
})

/** The history for timelines; null if it cannot be opened. The clusters are checked in any case. */
export const openForReading = async (settings: Settings, stderr: StreamTraits): Promise<History | null> => {
  try {
    return await openHistory(historyFileOf(settings, process.env))
  } catch (error) {
    process.stderr.write(`Timelines are not available:\n${describeError(error, [], stderr)}`)
    return null
  }
}
