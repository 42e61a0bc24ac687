import { copyFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { dayMs } from '@restate-preflight/core/helpers'
import { isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { type LocalCluster, type ServerVersion, startCluster } from '@restate-preflight/local-cluster'
import { Operator, outlastCaution } from './operator.ts'
import { type Image, Stage } from './stage.ts'
import { summarize, type Trial } from './trial.ts'

export interface Restore {
  readonly nodes: number
  readonly version: ServerVersion
  /** What the nodes do while their volumes are saved. */
  readonly backup: 'stopped' | 'running'
  /**
   * The backup runs next to its original, and is recorded in the same history. If both start together, the copy looks like the original
   * with an edited address, which is a stated limit of `consistency/metadata-not-edited`.
   */
  readonly copyStarts?: 'later' | 'together'
}

/** The restores by name. */
export const restores: Readonly<Record<string, Restore>> = {
  'restore-running': { nodes: 1, version: '1.8.1', backup: 'running' },
  'restore-stopped': { nodes: 1, version: '1.8.1', backup: 'stopped' },
  'restore-three-running': { nodes: 3, version: '1.8.1', backup: 'running' },
  'restore-three-stopped': { nodes: 3, version: '1.8.1', backup: 'stopped' },
  'restore-running-1.6': { nodes: 1, version: '1.6.2', backup: 'running' },
  'restore-three-stopped-1.6': { nodes: 3, version: '1.6.2', backup: 'stopped' },
  'restore-copy': { nodes: 1, version: '1.8.1', backup: 'stopped', copyStarts: 'later' },
  'restore-copy-together': { nodes: 1, version: '1.8.1', backup: 'stopped', copyStarts: 'together' },
}

/** Twice the time within which two processes can be mistaken for one. */
const laterMs = 10_000

/** Restores a backup from before a restart, calls and a deployment. The cluster then works, and has to go on working whatever is pasted. */
export const tryRestore = async (folder: string, name: string, restore: Restore): Promise<Trial> => {
  const operator = await Operator.inFolder(join(folder, name))
  await using cluster = await start(restore)
  await using stage = new Stage(cluster, folder)
  await stage.open()
  if (restore.backup === 'stopped') await Promise.all(cluster.nodes.map((node) => node.stopGracefully()))
  const image = await stage.save(name)
  if (restore.backup === 'running') await stage.mustCall()
  await using twin = restore.copyStarts && (await start(restore))
  await using copy = twin && new Stage(twin, folder)
  await Promise.all([stage.restart(), restore.copyStarts === 'together' ? copy?.restart(image) : null])
  await stage.mustCall()
  await stage.restatectl('logs', 'seal', '0-1')
  await stage.deploy()
  await stage.mustCall()
  // More than the start of the restored cluster adds.
  await raiseLogs(stage, (await logsVersion(stage)) + 10)
  // While a partition has no leader, an audit does not read the deployments.
  await cluster.waitUntilServing()
  await operator.audit(stage, 'before', { flags: ['--confirm', 'off'] })
  const { report, mistakes } = copy
    ? await auditCopy({ original: stage, copy }, operator, image, restore)
    : await auditRestored(stage, operator, image)
  mistakes.push(...(await restartAndCall(stage)))
  const summary = summarize(report, /went back.*Deployments that are gone: \S+ \(Counter\)/)
  if (!summary.isNamed && restore.copyStarts !== 'together') mistakes.push('the lost deployment is not named')
  return { ...summary, harm: null, isRepaired: false, mistakes }
}

interface Audited {
  /** The first report after the restore. */
  readonly report: Report
  readonly mistakes: string[]
}

/** The version that bifrost_config reaches after a start varies, so each case gets its own copy of the history. */
const auditRestored = async (stage: Stage, operator: Operator, image: Image): Promise<Audited> => {
  const recorded = await logsVersion(stage)
  await stage.restart(image)
  await Promise.all([stage.mustCall(), stage.cluster.waitUntilServing(), outlastCaution()])
  const mistakes: string[] = []
  const auditAt = async (step: string, version: number): Promise<Report> => {
    await rm(join(operator.folder, 'waivers.yaml'), { force: true })
    await raiseLogs(stage, version)
    await copyFile(join(operator.folder, 'history.db'), join(operator.folder, `${step}.db`))
    const report = await operator.audit(stage, step, { history: `${step}.db` })
    const own = [...judge(report), ...(await operator.paste(report))]
    const accepted = await operator.audit(stage, `${step}-accepted`, { history: `${step}.db` })
    const isWaived = accepted.findings.some(({ waiver }) => waiver !== null)
    if (!isWaived || alarmsIn(accepted).length > 0) own.push('the printed command does not accept it')
    mistakes.push(...own.map((mistake) => `${step}: ${mistake}`))
    return report
  }
  const report = await auditAt('lower', recorded - 1)
  const nextDay = await operator.audit(stage, 'next-day', { history: 'lower.db', clockAheadMs: 1.1 * dayMs })
  if (alarmsIn(nextDay).length > 0) mistakes.push('it does not end after a day')
  await auditAt('equal', recorded)
  await auditAt('one-higher', recorded + 1)
  await auditAt('higher', recorded + 4)
  return { report, mistakes }
}

const auditCopy = async (
  { original, copy }: Readonly<Record<'original' | 'copy', Stage>>,
  operator: Operator,
  image: Image,
  { copyStarts }: Restore,
): Promise<Audited> => {
  if (copyStarts === 'later') {
    await delay(laterMs)
    await copy.restart(image)
  }
  await Promise.all([copy.mustCall(), outlastCaution()])
  await copy.mustCall()
  const mistakes: string[] = []
  const auditAfter = async (other: Stage, stage: Stage, step: string): Promise<Report> => {
    await raiseLogs(stage, (await logsVersion(other)) + 1)
    const report = await operator.audit(stage, step)
    const isLimit = copyStarts === 'together' && stage === copy
    // The original may have no lower version than its copy, and then looks like a cluster that was edited after a restart.
    if (stage === copy && forbidsRestarts(report) !== isLimit)
      mistakes.push(`${step}: ${isLimit ? 'the stated limit no longer holds' : 'restarts are forbidden'}`)
    mistakes.push(...(await operator.paste(report)))
    return report
  }
  const report = await auditAfter(original, copy, 'copy')
  await copy.restatectl('logs', 'seal', '0-1')
  await copy.mustCall()
  await auditAfter(original, copy, 'copy-again')
  await auditAfter(copy, original, 'original')
  if (copyStarts === 'later') mistakes.push(...judge(report))
  return { report, mistakes: [...mistakes, ...(await restartAndCall(copy))] }
}

const start = ({ nodes, version }: Restore): Promise<LocalCluster> =>
  startCluster({
    driver: 'processes',
    clusterName: 'shop',
    nodes,
    version,
    env: { RESTATE_METADATA_UPDATE_INTERVAL: '200ms' },
  })

const judge = (report: Report): readonly string[] => {
  const mistakes: string[] = []
  if (report.gate.exitCode !== 1) mistakes.push(`the audit exits with ${report.gate.exitCode}`)
  if (alarmsIn(report).length !== 1) mistakes.push(`not one finding: ${alarmsIn(report).join(', ')}`)
  if (forbidsRestarts(report)) mistakes.push('restarts are forbidden')
  return mistakes
}

/** The many restarts of this proof can cause lesser findings. */
const alarmsIn = ({ findings }: Report): readonly string[] =>
  findings
    .filter((one) => isCounted(one) && ['critical', 'high'].includes(one.severity))
    .map(({ message }) => message)

const forbidsRestarts = ({ findings }: Report): boolean =>
  findings.some(({ keepNodesRunning }) => keepNodesRunning)

const restartAndCall = async (stage: Stage): Promise<readonly string[]> => {
  await stage.restart()
  const harm = await stage.call()
  return harm === null ? [] : [`after the printed steps, ${harm}`]
}

const logsVersion = async ({ cluster }: Stage): Promise<number> =>
  (await cluster.getMetadata('bifrost_config'))?.version ?? 0

const raiseLogs = async (stage: Stage, goal: number): Promise<void> => {
  for (let version = await logsVersion(stage); version < goal; version++)
    await stage.cluster.patchMetadata('bifrost_config', '[]')
  // The nodes load the value.
  await delay(500)
}
