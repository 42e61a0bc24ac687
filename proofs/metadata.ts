/**
 * Proves that an audit finds edited metadata before a restart does the damage. The truth is what callers see after all nodes have restarted,
 * including the values of their counters. No harmful edit may pass, nine in ten must be named, and each printed repair must keep all state.
 *
 *   npm run proof -- metadata [--only NAME,…] [--server VERSION]      exit code 1 if a goal is missed
 */
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { type ServerVersion, serverVersions, startCluster } from '@restate-preflight/local-cluster'
import { registerService, serveCounter } from '@restate-preflight/local-cluster/harness'
import { type Backup, type Edit, edits, keys } from './metadata/edits.ts'
import { startEtcd } from './metadata/etcd.ts'
import { Stage } from './metadata/stage.ts'
import { type Trial, tryEdit } from './metadata/trial.ts'

const backUp = async (stage: Stage): Promise<Backup> => {
  const read = async (key: string) => [
    key,
    { json: await stage.get(key), stored: await stage.cluster.getMetadata(key) },
  ]
  return Object.fromEntries(await Promise.all(keys.map(read))) as Backup
}

/** It fails the proof, and the other edits still run. */
const notTried = (error: unknown): Trial => ({
  harm: 'not tried',
  exitCode: NaN,
  findings: [],
  isNamed: false,
  isRepaired: false,
  mistakes: [String(error)],
})

const print = (name: string, trial: Trial, seconds: number): void => {
  const audit = [
    `exit code ${trial.exitCode}`,
    ...(trial.isNamed ? ['named'] : []),
    ...(trial.isRepaired ? ['repair followed'] : []),
  ]
  console.log(`${name} (${seconds.toFixed(0)} s): ${trial.harm ?? 'harmless'}; ${audit.join(', ')}`)
  for (const finding of trial.findings) console.log(`    ${finding}`)
  for (const mistake of trial.mistakes) console.log(`  WRONG: ${mistake}`)
}

/** Tries edits on one cluster, so all of them must be for the same kind of store. */
const tryAll = async (
  chosen: readonly { readonly name: string; readonly edit: Edit }[],
  version: ServerVersion,
  folder: string,
): Promise<readonly Trial[]> => {
  await using service = await serveCounter()
  await using etcd = chosen[0]?.edit.isInEtcd && (await startEtcd(join(folder, 'images', 'etcd')))
  // By default, nodes take up to 13 s to load what restatectl has written.
  const env = { ...etcd?.env, RESTATE_METADATA_UPDATE_INTERVAL: '1s' }
  await using cluster = await startCluster({ driver: 'processes', version, env })
  const stage = new Stage(cluster, folder, etcd)
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  await registerService(cluster.node('n1').adminUrl, service)
  await stage.mustCall()
  const backup = await backUp(stage)
  await stage.restart()
  await stage.mustCall()
  const healthy = await stage.save('healthy')
  const trials: Trial[] = []
  let isDamaged = false
  for (const { name, edit } of chosen) {
    const startedMs = performance.now()
    if (isDamaged) await stage.restart(healthy)
    const trial = await tryEdit(stage, backup, name, edit).catch(notTried)
    isDamaged = edit.cause !== undefined || trial.harm !== null || trial.mistakes.length > 0
    print(name, trial, (performance.now() - startedMs) / 1_000)
    trials.push(trial)
  }
  return trials
}

const main = async (): Promise<number> => {
  const { values } = parseArgs({
    options: { only: { type: 'string' }, server: { type: 'string', default: serverVersions[0] } },
  })
  const version = serverVersions.find((known) => known === values.server)
  if (version === undefined) throw new Error(`Unknown server. Use one of ${serverVersions.join(', ')}.`)
  const chosen = (values.only?.split(',') ?? Object.keys(edits)).map((name) => {
    const edit = edits[name]
    if (edit === undefined)
      throw new Error(`Unknown edit "${name}". Use one of ${Object.keys(edits).join(', ')}.`)
    return { name, edit }
  })
  const folder = await mkdtemp(join(tmpdir(), 'preflight-metadata-'))
  await mkdir(join(folder, 'images'))
  console.log(`Snapshots and reports are kept in ${folder}`)
  const trials: Trial[] = []
  for (const some of Map.groupBy(chosen, ({ edit }) => edit.isInEtcd).values())
    trials.push(...(await tryAll(some, version, folder)))
  await rm(join(folder, 'images'), { recursive: true })
  const harmful = trials.filter(({ harm }) => harm !== null)
  const named = harmful.filter(({ isNamed }) => isNamed)
  const wrong = trials.filter(({ mistakes }) => mistakes.length > 0)
  const repairs = trials.filter(({ isRepaired }) => isRepaired)
  console.log(
    `${trials.length} edits, ${harmful.length} harmful, ${named.length} of these named, ${repairs.length} repairs followed, ${wrong.length} wrong`,
  )
  return wrong.length === 0 && named.length >= 0.9 * harmful.length ? 0 : 1
}

process.exitCode = await main()
