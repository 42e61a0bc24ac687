/**
 * Proves that an audit finds edited metadata before a restart does the damage. The truth is what callers see after all nodes have restarted,
 * including the values of their counters. No harmful edit may pass, nine in ten must be named, and each printed repair must keep all state.
 * It also restores backups, on their own versions of Restate. No step that is printed for a cluster that works may stop a call or lose state.
 *
 *   npm run proof -- metadata [--only NAME,…] [--server VERSION]      exit code 1 if a goal is missed
 */
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { type ServerVersion, serverVersions, startCluster } from '@restate-preflight/local-cluster'
import { startEtcd } from '@restate-preflight/local-cluster/harness'
import { type Backup, type Edit, edits, keys } from './metadata/edits.ts'
import { restores, tryRestore } from './metadata/restores.ts'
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
  await using etcd = chosen[0]?.edit.isInEtcd && (await startEtcd())
  const inEtcd = etcd && { ...etcd.env, RESTATE_ROLES: '["worker","admin","log-server","http-ingress"]' }
  // By default, nodes take up to 13 s to load what restatectl has written.
  const env = { ...inEtcd, RESTATE_METADATA_UPDATE_INTERVAL: '1s' }
  await using cluster = await startCluster({ driver: 'processes', version, env })
  await using stage = new Stage(cluster, folder, etcd)
  await stage.open()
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
  const known = [...Object.keys(edits), ...Object.keys(restores)]
  const names = values.only?.split(',') ?? known
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`Unknown case "${unknown}". Use one of ${known.join(', ')}.`)
  const chosen = names.flatMap((name) => (edits[name] === undefined ? [] : { name, edit: edits[name] }))
  const folder = await mkdtemp(join(tmpdir(), 'preflight-metadata-'))
  await mkdir(join(folder, 'images'))
  console.log(`Snapshots and reports are kept in ${folder}`)
  const trials: Trial[] = []
  for (const some of Map.groupBy(chosen, ({ edit }) => edit.isInEtcd).values())
    trials.push(...(await tryAll(some, version, folder)))
  for (const [name, restore] of Object.entries(restores).filter(([one]) => names.includes(one))) {
    const startedMs = performance.now()
    const trial = await tryRestore(folder, name, restore).catch(notTried)
    print(name, trial, (performance.now() - startedMs) / 1_000)
    trials.push(trial)
  }
  await rm(join(folder, 'images'), { recursive: true })
  const harmful = trials.filter(({ harm }) => harm !== null)
  const named = harmful.filter(({ isNamed }) => isNamed)
  const wrong = trials.filter(({ mistakes }) => mistakes.length > 0)
  const repairs = trials.filter(({ isRepaired }) => isRepaired)
  console.log(
    `${chosen.length} edits and ${trials.length - chosen.length} restores, ${harmful.length} harmful, ${named.length} of these named, ${repairs.length} repairs followed, ${wrong.length} wrong`,
  )
  return wrong.length === 0 && named.length >= 0.9 * harmful.length ? 0 : 1
}

process.exitCode = await main()
