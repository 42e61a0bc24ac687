/** The part of `proof truth` and `proof deploy` in which a share of the calls goes wrong. The cases of a seed run side by side on one node. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type LocalNode, startCluster } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { type Case, casesOf, describeCase } from './cases.ts'
import { type Asked, type Demand, demandOn, isBad, lateMs, mistakeOf, type SeenCall } from './demand.ts'
import { type Shop, shopOf } from './shop.ts'

/** Prints a line for each case, and saves all reports below `out`. Returns 2 after a false pass, and 1 after another mistake. */
export const proveShares = async (
  command: Asked['command'],
  seed: number,
  out: string,
  signal: AbortSignal = new AbortController().signal,
): Promise<number> => {
  const folder = join(out, `seed-${seed}-${command}`)
  await mkdir(folder, { recursive: true })
  console.log(`${command} with partial faults, seed ${seed}: about 3 min, reports in ${folder}`)
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, signal })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing({ settled: false })
  const stage = { node: cluster.node('n1'), folder, signal }
  const played = await (command === 'check' ? playChecks : playReleases)(casesOf(seed), stage)
  await writeFile(join(folder, 'callers.json'), JSON.stringify(played))
  return summarize(played)
}

interface Stage {
  readonly node: LocalNode
  readonly folder: string
  readonly signal: AbortSignal
}

interface Played {
  readonly one: Case
  readonly calls: readonly SeenCall[]
  readonly changedMs: number
  readonly runs: readonly (Asked & { readonly name: string })[]
}

const past = { cleanMs: 25_000, incidentMs: 12_000, recoveredMs: 38_000 }
const pastMs = past.cleanMs + past.incidentMs + past.recoveredMs
/** Each case begins this long after the previous one. Runs of `verify` need more room, because each one queries the server. */
const staggerMs = { check: 2_500, verify: 4_500 }
const lastCheckMs = 160_000

const sleep = (ms: number, { signal }: Stage): Promise<void> =>
  delay(ms, undefined, { signal: AbortSignal.any([signal]) })

const playPast = async (one: Case, startMs: number, shop: Shop, stage: Stage): Promise<void> => {
  await sleep(startMs, stage)
  if (one.past !== 'none') await shop.release(null)
  await sleep(past.cleanMs, stage)
  if (typeof one.past !== 'string') shop.suffer(one.past)
  await sleep(past.incidentMs, stage)
  shop.suffer(null)
  await sleep(past.recoveredMs, stage)
}

/** Each case gets a release, and its own run of `verify`. */
const playReleases = (cases: readonly Case[], stage: Stage): Promise<readonly Played[]> =>
  Promise.all(
    cases.map(async (one, index) => {
      await using shop = shopOf(stage.node, one)
      await playPast(one, index * staggerMs.verify, shop, stage)
      const changedMs = performance.now()
      const uri = await shop.release(one.fault)
      const { exitCode, report: _, ...run } = await ask(one.service, ['verify', uri, '--for', '70s'], stage)
      await sleep(lateMs, stage)
      const result = exitCode === 0 ? 'pass' : exitCode === 1 ? 'fail' : 'inconclusive'
      return { one, calls: shop.calls, changedMs, runs: [{ ...run, command: 'verify', result }] } as const
    }),
  )

/** The faults begin without a release, while `check` runs again and again. */
const playChecks = async (cases: readonly Case[], stage: Stage): Promise<readonly Played[]> => {
  await using shops = new AsyncDisposableStack()
  const [checks, ...changed] = await Promise.all([
    checkRepeatedly(stage),
    ...cases.map(async (one, index) => {
      const shop = shops.use(shopOf(stage.node, one))
      await playPast(one, index * staggerMs.check, shop, stage)
      const changedMs = performance.now()
      if (one.past === 'none') await shop.release(one.fault)
      else shop.suffer(one.fault)
      return { one, calls: shop.calls, changedMs }
    }),
  ])
  return changed.map((played) => ({
    ...played,
    runs: checks
      .filter(({ beganMs }) => beganMs > (played.calls[0]?.beganMs ?? Infinity))
      .map(({ report, ...run }) => ({
        ...run,
        command: 'check',
        result: resultFor(played.one.service, run.exitCode, report as CheckReport),
      })),
  }))
}

const checkRepeatedly = async (stage: Stage) => {
  const lastMs = performance.now() + lastCheckMs
  const checks: Awaited<ReturnType<typeof ask>>[] = []
  await sleep(pastMs, stage)
  while ((checks.at(-1)?.beganMs ?? 0) < lastMs) {
    const name = `check-${checks.length + 1}`
    const snapshot = join(stage.folder, `${name}.snapshot.json`)
    checks.push(await ask(name, ['check', '--save-snapshot', snapshot], stage))
    await sleep(lateMs, stage)
  }
  return checks
}

/** Callers that wait for a CPU would see faults that no service has. */
const yieldToCallers = `data:text/javascript,import os from 'node:os'; os.setPriority(Math.min(19, os.getPriority() + 3))`

const ask = async (name: string, words: readonly string[], { node, folder, signal }: Stage) => {
  const outputs = ['-o', 'json', '-o', `pretty=${join(folder, `${name}.txt`)}`]
  const beganMs = performance.now()
  const { exitCode, stdout, stderr } = await runCli([...words, '--admin-url', node.adminUrl, ...outputs], {
    nodeFlags: ['--import', yieldToCallers],
    cancelSignal: AbortSignal.any([signal]),
  })
  const endedMs = performance.now()
  if (exitCode !== 0 && exitCode !== 1 && exitCode !== 3) throw new Error(`${words.join(' ')}: ${stderr}`)
  await writeFile(join(folder, `${name}.json`), stdout)
  return { name, beganMs, endedMs, exitCode, report: JSON.parse(stdout) as unknown }
}

interface CheckReport {
  readonly findings: readonly { readonly severity: string; readonly confirmation: string }[]
  readonly cluster: { readonly outages: unknown }
}

/** All cases share the exit code. A service fails if an outage or a severe finding names it, and passes if no finding does. */
const resultFor = (service: string, exitCode: number, report: CheckReport): Asked['result'] => {
  const isNamedIn = (part: unknown): boolean => JSON.stringify(part).includes(service)
  const findings = report.findings.filter(({ confirmation }) => confirmation !== 'transient')
  const severe = findings.filter(({ severity }) => severity === 'high' || severity === 'critical')
  if (exitCode === 1 && isNamedIn([report.cluster.outages, severe])) return 'fail'
  return exitCode === 3 || isNamedIn([report.cluster.outages, findings]) ? 'inconclusive' : 'pass'
}

const summarize = (played: readonly Played[]): number => {
  const judged = played.map(({ one, calls, changedMs, runs }) => {
    const all = runs.map((run) => {
      const demand = demandOn(run, calls, changedMs)
      return { run, demand, mistake: mistakeOf(demand, run) }
    })
    const shown = all.findLast(({ mistake }) => mistake !== null) ?? all.at(-1)
    if (shown === undefined) throw new Error(`${one.service} was never checked`)
    const { run, demand, mistake } = shown
    const seen = calls.filter(({ beganMs }) => beganMs >= changedMs && beganMs <= run.endedMs)
    const verdict = mistake?.toUpperCase() ?? (demand === 'too little to tell' ? 'not judged' : 'right')
    const seconds = Math.round((run.endedMs - changedMs) / 1_000)
    console.log(
      `${verdict.padEnd(15)}${describeCase(one)}; ${seen.filter(isBad).length} of ${seen.length} calls bad after ${seconds} s; ` +
        `demand: ${demand}; ${run.command === 'check' ? run.name : run.command}: ${run.result}`,
    )
    return all
  })
  const byDemand = Map.groupBy(judged.flat(), ({ demand }) => demand)
  console.log(`\n${'demand'.padEnd(20)}results  wrong`)
  for (const [demand, all] of byDemand) {
    const wrong = all.filter(({ mistake }) => mistake !== null).length
    console.log(`${demand.padEnd(20)}${String(all.length).padStart(7)}${String(wrong).padStart(7)}`)
  }
  const has = (...demands: readonly Demand[]): boolean => demands.some((demand) => byDemand.has(demand))
  const isComplete = has('fail', 'no pass') && has('pass', 'no alarm')
  console.log(isComplete ? '' : 'Nothing is proven: the callers saw no healthy case, or no faulty one.\n')
  const mistakes = judged.flat().flatMap(({ mistake }) => mistake ?? [])
  return mistakes.includes('false pass') ? 2 : Number(mistakes.length > 0 || !isComplete)
}
