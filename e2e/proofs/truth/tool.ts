import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, type LocalCluster, type LocalNode } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import type { JudgedRun } from './judgement.ts'
import { between, type Random } from './random.ts'

/** 30 s to settle, 15 s for re-checks, 13 s for an RPC, and the same again for a busy machine. */
const deadlineMs = (30 + 15 + 13 + 32) * 1_000

export interface ToolRun extends JudgedRun {
  /** The command without the folder of its files. */
  readonly command: string
  /** The value of the flag -s. */
  readonly addresses: string
  /** The verdict and the most severe findings, or the last line of the error. */
  readonly summary: string
}

/**
 * Runs the tool once, through any node, through a node that is down together with one that is running, or as a gate that has only the
 * Admin API. Saves its files in the folder.
 */
export const runTool = async (
  { nodes }: LocalCluster,
  folder: string,
  random: Random,
  signal: AbortSignal,
): Promise<ToolRun> => {
  const up = nodes.filter((node) => node.running && !node.paused)
  const pick = (from: typeof nodes) => from[between(random, 0, from.length - 1)]
  const [first, second] = [pick(nodes), pick(up)]
  const through = [...new Set(random() < 0.4 ? [first, second] : [second ?? first])].flatMap(
    (node) => node ?? [],
  )
  const addresses = through.map(({ address }) => address).join(',')
  // The first node of each layout has the admin role.
  const admin = random() < 0.25 ? nodes[0] : undefined
  const asksGate = admin !== undefined || random() < 0.2
  const wayIn = admin === undefined ? ['-s', addresses] : ['pre-deploy', '--admin-url', admin.adminUrl]
  const args = [
    ...[asksGate ? 'gate' : 'check', ...wayIn, '--config', join(import.meta.dirname, 'limits.yaml')],
    ...['-o', `json=${join(folder, 'report.json')}`, '-o', `pretty=${join(folder, 'report.txt')}`],
    ...(asksGate ? ['--', 'true'] : ['--save-snapshot', join(folder, 'snapshot.json')]),
  ]
  const failedBefore = admin !== undefined && (await failsToQuery(admin))
  const beganMs = performance.now()
  const result = await runCli(args, { timeout: deadlineMs, cancelSignal: signal })
  const endedMs = performance.now()
  const report = await reportIn(folder).catch(() => undefined)
  return {
    beganMs,
    endedMs,
    exitCode: result.exitCode ?? null,
    timedOut: result.timedOut,
    allUp: nodes.every((node) => node.running && !node.paused),
    addresses,
    command:
      admin === undefined
        ? `${asksGate ? 'gate' : 'check'} -s ${through.map(({ name }) => name).join(',')}`
        : `gate pre-deploy --admin-url ${admin.name}`,
    ...(admin && { adminApi: failedBefore && (await failsToQuery(admin)) ? 'shows-outage' : 'answers' }),
    summary: report ? summaryOf(report) : (result.stderr.trim().split('\n').at(-1) ?? ''),
    blamesServices: report !== undefined && blamesServices(report),
  }
}

const failsToQuery = (node: LocalNode): Promise<boolean> =>
  Promise.race([
    developerAt(node)
      .sql('SELECT count(*) FROM sys_invocation_status')
      .then(
        () => false,
        () => true,
      ),
    delay(5_000, true, { ref: false }),
  ])

/** `gate` does not save a snapshot, so `check` takes one directly afterwards. */
export const saveSnapshot = async (addresses: string, folder: string, signal: AbortSignal): Promise<void> => {
  const file = join(folder, 'snapshot.json')
  if (!existsSync(file))
    await runCli(['check', '-s', addresses, '--save-snapshot', file], {
      timeout: deadlineMs,
      cancelSignal: signal,
    })
}

interface FoundFinding {
  readonly check: string
  readonly severity: string
  readonly confirmation: string
}

/** Only `outages` is missing in the reports of some versions. */
interface FoundReport {
  readonly verdict: string
  readonly findings: readonly FoundFinding[]
  readonly cluster: { readonly outages?: readonly { readonly kind: string }[] }
}

const reportIn = async (folder: string): Promise<FoundReport> =>
  JSON.parse(await readFile(join(folder, 'report.json'), 'utf8')) as FoundReport

const countedIn = ({ findings }: FoundReport): readonly FoundFinding[] =>
  findings.filter(({ confirmation }) => confirmation !== 'transient')

/** The checks whose findings fail the run, the most severe first. */
const failedChecks = (report: FoundReport): readonly string[] =>
  ['critical', 'high'].flatMap((severity) =>
    countedIn(report).flatMap((one) => (one.severity === severity ? [one.check] : [])),
  )

const summaryOf = (report: FoundReport): string => {
  const outages = (report.cluster.outages ?? []).map(({ kind }) => `outage:${kind}`)
  return [report.verdict, ...new Set([...outages, ...failedChecks(report)])].slice(0, 5).join(' ')
}

const blamesServices = (report: FoundReport): boolean =>
  failedChecks(report).some((check) => check.startsWith('services/')) ||
  (report.cluster.outages ?? []).some(({ kind }) => kind === 'handler')
