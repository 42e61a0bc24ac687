import { parseAddresses, parseAdminUrl } from '@restate-preflight/cluster'
import { preflight, PreflightError } from '@restate-preflight/core'
import { nearestWord, parsePeriod, readInstant, type Settings } from '@restate-preflight/config'
import type {
  DiffReport,
  ForecastReport,
  HistoryReport,
  HistoryRun,
  Report,
  TrendReport,
} from '@restate-preflight/engine'
import {
  comparePeriod,
  compareRuns,
  forecastReport,
  type History,
  type HistoryPage,
  historyReport,
  metrics,
  openHistory,
  type RecordedCluster,
  type TrendQuery,
  trendReport,
} from '@restate-preflight/history'
import { noneSelected } from '../connect/connection.ts'
import { warnAboutDamage } from './damage.ts'
import { historyFileOf } from './history-file.ts'
import { addressInKubernetes } from '../connect/gateway.ts'

/**
 * Opens the history in the settings, only to read it.
 * @throws PreflightError RP1224 if nothing was recorded, or another error of `openHistory`.
 */
export const openRecorded = (settings: Pick<Settings, 'history'>): Promise<History> =>
  openHistory(historyFileOf(settings, process.env), { readOnly: true, onDamage: warnAboutDamage })

/**
 * The cluster in the settings, or the only recorded one if none is selected.
 * @throws PreflightError RP1224 if it was not recorded, RP1007 if several clusters are possible, RP1001 or RP1045 for an invalid address.
 */
export const recordedCluster = async (history: History, settings: Settings): Promise<RecordedCluster> => {
  const { cluster: name, addresses, adminUrl, clusterNames, origins } = settings
  if (name === null && addresses.length === 0 && adminUrl === null && !settings.usesKubernetes)
    throw noneSelected('configuration', clusterNames)
  // A name is enough without a kubeconfig.
  const address =
    settings.usesKubernetes && name === null ? await addressInKubernetes(settings) : recordedAddress(settings)
  const isGiven = name !== null || origins.addresses !== 'default' || addresses.length === 0
  const given = isGiven ? await findCluster(history, name, address) : undefined
  // Many shells have the variable of Restate's CLI for other reasons.
  const isOpen = !isGiven || (name === null && origins.adminUrl.endsWith(' RESTATE_ADMIN_URL'))
  const found = given ?? (isOpen ? await onlyCluster(history) : undefined)
  if (found !== undefined) return found
  const wanted = name ?? address ?? 'any cluster'
  throw new PreflightError('RP1224', `The history has no runs of ${wanted}.`, { target: wanted })
}

/** A cluster is recorded under the address of its last run, but any of its nodes identifies it. */
const findCluster = async (
  history: History,
  name: string | null,
  address: string | null,
): Promise<RecordedCluster | undefined> => {
  const found = await history.find({ name, fingerprint: null, address })
  if (found !== undefined || name !== null || address === null) return found
  return (await history.clusters()).find(({ addresses }) => addresses.includes(address))
}

/** The first fabric address, or else the URL of the Admin API. The name is enough if they depend on a variable that is not set. */
const recordedAddress = ({ addresses, adminUrl, clusterError }: Settings): string | null => {
  if (clusterError !== null) return null
  if (addresses.length > 0) return parseAddresses(addresses)[0]?.url ?? null
  return adminUrl === null ? null : parseAdminUrl(adminUrl).url
}

/** Clusters that were created one after the other at the same address count as one. The last one is shown. */
const onlyCluster = async (history: History): Promise<RecordedCluster | undefined> => {
  const clusters = await history.clusters()
  const names = new Set(clusters.map(({ name }) => name))
  if (names.size > 1) throw noneSelected('history', [...names])
  return clusters[0]
}

/**
 * What has happened since `from` to the cluster in the settings.
 * @throws PreflightError RP1001, RP1007, or RP1221 to RP1224.
 */
export const recordedHistory = async (
  settings: Settings,
  from: number,
  page: HistoryPage,
): Promise<HistoryReport> => {
  await using history = await openRecorded(settings)
  const report = await historyReport(history, await recordedCluster(history, settings), from, page)
  const runs: HistoryRun[] = []
  for (const run of report.runs) {
    // A damaged report must not hide the other runs. `history show` names the damage.
    const stored = await history.report(run.id).catch(() => null)
    runs.push({ ...run, grade: stored?.grade.letter ?? null })
  }
  return { ...report, runs }
}

/**
 * A recorded number of the cluster in the settings since `from`.
 * @throws PreflightError RP1007 for an unknown metric, node or service, or if no cluster is selected, RP1001, or RP1221 to RP1224.
 */
export const recordedTrend = async (
  settings: Settings,
  { metric: id, ...query }: Omit<TrendQuery, 'metric'> & { readonly metric: string },
): Promise<TrendReport> => {
  const metric = metrics.find((one) => one.id === id)
  if (metric === undefined) throw unknownMetric(id)
  await using history = await openRecorded(settings)
  return await trendReport(history, await recordedCluster(history, settings), { metric, ...query })
}

const unknownMetric = (id: string): PreflightError => {
  const names = metrics.map((one) => one.id)
  const nearest = nearestWord(id, names)
  const hint = nearest === null ? '' : ` Did you mean "${nearest}"?`
  return new PreflightError('RP1007', `Unknown metric "${id}". Use one of: ${names.join(', ')}.${hint}`)
}

/**
 * When the recorded numbers of the cluster in the settings reach their limits.
 * @throws PreflightError RP1001, RP1007, or RP1221 to RP1224.
 */
export const recordedForecasts = async (settings: Settings): Promise<ForecastReport> => {
  await using history = await openRecorded(settings)
  return await forecastReport(history, await recordedCluster(history, settings), settings.diskCapacityBytes)
}

/**
 * What has changed between two runs, or since a time if there is no `after`.
 * @throws PreflightError RP1007 for an invalid time, or RP1221 to RP1224.
 */
export const recordedDiff = async (
  settings: Settings,
  before: string,
  after: string | undefined,
): Promise<DiffReport> => {
  const from = after === undefined ? parseStart(before) : 0
  await using history = await openRecorded(settings)
  if (after === undefined) return await comparePeriod(history, await recordedCluster(history, settings), from)
  return await compareRuns(
    history,
    await recordedReport(history, before),
    await recordedReport(history, after),
  )
}

const parseStart = (text: string): number => {
  const periodMs = parsePeriod(text)
  if (periodMs !== null) return Date.now() - periodMs
  const time = readInstant(text)
  if (time.ok) return Date.parse(time.value)
  throw new PreflightError(
    'RP1007',
    `Invalid time: "${text}". Use a value such as 7d or 2026-12-24T18:00Z, or give the IDs of two runs.`,
  )
}

/**
 * The report of a recorded run.
 * @throws PreflightError RP1224 if there is none, or several runs have an ID that begins like this.
 */
export const recordedReport = async (history: History, run: string): Promise<Report> => {
  const report = await history.report(run)
  if (report !== null) return report
  throw new PreflightError(
    'RP1224',
    `There is no report of run "${run}", or several runs have an ID that starts with it.`,
    {
      target: run,
      fix: { text: 'To list the recorded runs, run', command: preflight('history') },
    },
  )
}
