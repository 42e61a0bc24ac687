/**
 * Proves `replay`: seeded handlers keep calls open on a real server, and get seeded changes. Each call is replayed on its old and on its new
 * code, and then really resumed on the new code.
 *
 *   npm run proof -- replay [--cases 32 --seed 1 --servers 1.8.1,1.7.12 --sdks 1.9,1.17 --verbose]
 *
 * `--cases` is the number for each server and SDK. Exit code 2 if a replay executed a step, changed a call or printed a payload, or if a call
 * that fits failed. Exit code 1 if unchanged code or a call that succeeded was reported, or if the run had no call of either kind.
 */
import { parseArgs } from 'node:util'
import type { ReplayGroup, ReplayReport } from '@restate-preflight/deployments'
import {
  developerAt,
  type ServerVersion,
  serverVersions,
  startCluster,
} from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { openCalls, resumeCalls, rowsOf } from './replay/calls.ts'
import { serveHelper, servePrograms, worldOf } from './replay/handlers.ts'
import { casesOf, secret } from './replay/programs.ts'
import { loadSdk, testedSdks } from './replay/sdks.ts'
import { randomOf } from './truth/random.ts'

const { values: options } = parseArgs({
  options: {
    cases: { type: 'string', default: '32' },
    seed: { type: 'string', default: '1' },
    servers: {
      type: 'string',
      default: serverVersions.filter((version) => !version.startsWith('1.6.')).join(','),
    },
    sdks: { type: 'string', default: testedSdks.join(',') },
    verbose: { type: 'boolean', default: false },
  },
})

const chosen = <T extends string>(all: readonly T[], text: string): readonly T[] =>
  text.split(',').map((word) => {
    const found = all.find((one) => one === word)
    if (found === undefined) throw new Error(`Unknown version "${word}". Use one of: ${all.join(', ')}.`)
    return found
  })

const random = randomOf(Number(options.seed))
const totals = {
  fit: 0,
  doNotFit: 0,
  failedAfterFit: 0,
  needless: 0,
  unchangedReported: 0,
  executed: 0,
  changed: 0,
  leaks: 0,
}

/** The group of each call. */
const replay = async (url: string, adminUrl: string): Promise<ReadonlyMap<string, ReplayGroup>> => {
  const args = ['replay', url, '--admin-url', adminUrl, '--rpc-timeout', '1m', '-o', 'json']
  const { stdout, stderr } = await runCli(args)
  if (stdout === '') throw new Error(`replay ${url}: ${stderr}`)
  if (`${stdout}${stderr}`.includes(secret)) totals.leaks++
  const { groups, error } = JSON.parse(stdout) as ReplayReport
  if (error !== null) throw new Error(`replay ${url}: ${error.message}`)
  return new Map(groups.flatMap((group) => group.calls.map((id) => [id, group] as const)))
}

/** Calls that fail are paused soon, and calls that wait are suspended soon. */
const env = {
  RESTATE_DEFAULT_RETRY_POLICY__INITIAL_INTERVAL: '50ms',
  RESTATE_DEFAULT_RETRY_POLICY__MAX_ATTEMPTS: '2',
  RESTATE_DEFAULT_RETRY_POLICY__ON_MAX_ATTEMPTS: 'pause',
  RESTATE_WORKER__INVOKER__INACTIVITY_TIMEOUT: '1s',
}

const prove = async (version: ServerVersion): Promise<void> => {
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, version, env })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  const developer = developerAt(node)
  await using endpoints = new AsyncDisposableStack()
  const [old, ofCopies] = [worldOf(false), worldOf(true)]
  await developer.register(endpoints.use(await serveHelper(old)))
  const suites = []
  for (const name of chosen(testedSdks, options.sdks)) {
    const sdk = await loadSdk(name)
    const cases = casesOf(
      `Sdk${name.replace('.', '_')}`,
      Number(options.cases),
      random,
      !version.startsWith('1.7.'),
    )
    const serve = async (code: 'before' | 'after', world = ofCopies) =>
      endpoints.use(
        await servePrograms(
          sdk,
          cases.map((one) => [one.service, one[code]]),
          world,
        ),
      )
    await developer.register(await serve('before', old))
    suites.push({ cases, serve })
  }
  const calls = await openCalls(
    developer,
    node.ingressUrl,
    suites.flatMap(({ cases }) => cases),
    [old],
  )

  const stored = async () => JSON.stringify([...(await rowsOf(developer, calls))])
  const before = await stored()
  const results = []
  for (const { cases, serve } of suites) {
    const unchanged = await replay((await serve('before')).uri, node.adminUrl)
    const changed = await replay((await serve('after')).uri, node.adminUrl)
    const target = await developer.register(await serve('after', worldOf(true)), { breaking: true })
    for (const call of calls.filter(({ service }) => cases.some((one) => one.service === service)))
      results.push({ ...call, target, onOld: unchanged.get(call.id), onNew: changed.get(call.id) })
  }
  totals.executed += ofCopies.executed
  if ((await stored()) !== before) totals.changed++

  const ends = await resumeCalls(developer, results, [old])
  for (const { id, service, hold, change, onOld, onNew } of results) {
    const [fits, succeeds] = [onNew?.verdict === 'fits', ends.get(id) === 'success']
    totals[
      fits
        ? succeeds
          ? 'fit'
          : 'failedAfterFit'
        : succeeds || onNew?.verdict !== 'does-not-fit'
          ? 'needless'
          : 'doNotFit'
    ]++
    const subject = `${version} ${service} (${hold})`
    const isRight = onNew?.verdict === (succeeds ? 'fits' : 'does-not-fit')
    if (!isRight || options.verbose)
      console.log(
        `${isRight ? 'right' : 'WRONG'} ${subject}, ${change}: ${onNew?.reason ?? onNew?.verdict}; resumed: ${ends.get(id)}`,
      )
    if (onOld?.verdict === 'fits') continue
    totals.unchangedReported++
    console.log(`WRONG ${subject}, on its old code: ${onOld?.reason}`)
  }
}

// SDKs leave promises rejected when a handler ends without waiting for them, as some changes do.
process.on('unhandledRejection', () => undefined)
for (const version of chosen(serverVersions, options.servers)) await prove(version)

const { fit, doNotFit, failedAfterFit, needless, unchangedReported, executed, changed, leaks } = totals
console.log(`
${fit + doNotFit + failedAfterFit + needless} calls with seed ${options.seed}, Restate ${options.servers}, SDKs ${options.sdks}
fit:            ${fit} succeeded when resumed, ${failedAfterFit} did not
reported:       ${doNotFit} did not succeed when resumed, ${needless} did or were unknown
unchanged code: ${unchangedReported} reported
replays:        ${executed} steps executed, ${changed} servers with changed calls, ${leaks} outputs with a payload`)
process.exitCode =
  failedAfterFit + executed + changed + leaks > 0
    ? 2
    : needless + unchangedReported > 0 || fit === 0 || doNotFit === 0
      ? 1
      : 0
