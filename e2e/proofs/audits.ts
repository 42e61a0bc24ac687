/**
 * Proves that an audit raises no false alarms: while settings are written and leaders change all the time, audits run in parallel,
 * and each one is compared with an earlier snapshot. None of them may have a finding of the consistency plugin that counts.
 * Then recorded audits accompany upgrades, trimming, crashes and changes of nodes, and none of them may report damaged metadata.
 *
 *   npm run proof -- audits [AUDITS]      default 200; exit code 1 if a finding counted, or an audit failed or was inconclusive
 *   npm run proof -- audits 0             only the recorded audits
 */
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { auditOperations } from './audits/operations.ts'

/** If something changed during an audit, it waits up to 30 s for its re-check, so many of them run in parallel. */
const sideBySide = 32
const auditTimeoutMs = 120_000

interface Audit {
  readonly counted: readonly string[]
  /** Transient findings. */
  readonly passing: readonly string[]
  /** Why the audit was inconclusive; null if it was not. */
  readonly inconclusive: string | null
  readonly ms: number
}

const check = async (address: string, ...args: readonly string[]): Promise<Report> => {
  const { stdout, stderr } = await runCli(
    ['check', '-s', address, '-o', 'json', '--select', 'consistency/*', ...args],
    { timeout: auditTimeoutMs },
  )
  try {
    return JSON.parse(stdout) as Report
  } catch (cause) {
    throw new Error(`an audit did not print a report: ${stderr}`, { cause })
  }
}

const audit = async (address: string, folder: string, number: number): Promise<Audit> => {
  const startedMs = performance.now()
  const file = join(folder, `audit-${number}.json`)
  const report = await check(address, '--since', join(folder, 'before.json'), '--save-snapshot', file)
  const texts = (findings: Report['findings']) =>
    findings.map(({ check: id, message, severity }) => `${severity} ${id} ${message}`)
  const counted = report.findings.filter(isCounted)
  const failed = report.checks.filter(({ outcome }) => outcome === 'error').map(({ id }) => `error in ${id}`)
  const inconclusive = report.verdict === 'inconclusive' ? undecidedIn(report) : null
  const passing = report.findings.filter(({ confirmation }) => confirmation === 'transient')
  const wrong = [...counted.map(({ summary, details }) => `${summary}: ${details}`), ...failed]
  if (inconclusive !== null) wrong.push(`inconclusive: ${inconclusive}`)
  for (const what of wrong) console.log(`wrong in audit ${number}, saved in ${file}: ${what}`)
  return {
    counted: [...texts(counted), ...failed],
    passing: texts(passing),
    inconclusive,
    ms: performance.now() - startedMs,
  }
}

/** The checks that could not run, and other missing evidence. */
const undecidedIn = ({ checks, gate }: Report): string =>
  [
    ...checks.flatMap(({ id, outcome, reason }) => (outcome === 'unknown' ? [`${id} ${reason ?? ''}`] : [])),
    ...gate.reasons.map(({ text }) => text),
  ].join('; ')

/** Writes settings and moves leaders until it is aborted. Returns the number of changes. */
const move = async (cluster: LocalCluster, signal: AbortSignal): Promise<number> => {
  let writes = 0
  for (; !signal.aborted; writes++) {
    await cluster.configure({ partitionReplication: writes % 2 === 0 ? 3 : 2 })
    await cluster.restatectl(['partitions', 'leadership', 'pin', '--node', String((writes % 3) + 1), '0-3'])
    await delay(250)
  }
  return writes
}

const auditsOf = async (address: string, folder: string, count: number): Promise<readonly Audit[]> => {
  const audits: Audit[] = []
  let next = 0
  const work = async (worker: number): Promise<void> => {
    await delay(worker * 300)
    while (next < count) audits.push(await audit(address, folder, (next += 1)))
  }
  await Promise.all(Array.from({ length: sideBySide }, (_, worker) => work(worker)))
  return audits
}

const tally = (texts: readonly string[]): string =>
  [...Map.groupBy(texts, (text) => text)]
    .map(([text, { length }]) => `${length} × ${text}`)
    .sort()
    .join('; ') || 'none'

const auditMoves = async (count: number, signal: AbortSignal): Promise<number> => {
  const folder = await mkdtemp(join(tmpdir(), 'preflight-audits-'))
  const cluster = await startCluster({ driver: 'processes', nodes: 3, signal })
  try {
    const [address = ''] = cluster.addresses
    await cluster.provision({ partitions: 4 })
    await cluster.waitUntilServing()
    await check(address, '--save-snapshot', join(folder, 'before.json'))
    const moving = new AbortController()
    const moves = move(cluster, moving.signal)
    moves.catch(() => undefined)
    // If an audit fails, the proof ends, and the changes must stop.
    const audits = await auditsOf(address, folder, count).finally(() => moving.abort())
    const wrong = audits.flatMap(({ counted }) => counted)
    const inconclusive = audits.flatMap((one) => one.inconclusive ?? [])
    const longest = Math.max(...audits.map(({ ms }) => ms))
    console.log(`passing: ${tally(audits.flatMap(({ passing }) => passing))}`)
    console.log(`counted: ${tally(wrong)}`)
    console.log(`inconclusive: ${tally(inconclusive)}`)
    console.log(
      `${audits.length} audits during ${await moves} changes, the longest ${(longest / 1_000).toFixed(1)} s, ` +
        `${wrong.length} findings that count, ${inconclusive.length} inconclusive`,
    )
    return wrong.length === 0 && inconclusive.length === 0 && audits.length === count ? 0 : 1
  } finally {
    await cluster.stop()
  }
}

const interruption = new AbortController()
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => interruption.abort(name))
const wanted = Number(process.argv[2] ?? 200)
const exitCode = wanted === 0 ? 0 : await auditMoves(wanted, interruption.signal)
process.exitCode = (await auditOperations(interruption.signal)) === 0 ? exitCode : 1
