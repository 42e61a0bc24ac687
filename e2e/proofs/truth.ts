/**
 * Proves that a pass and a failure are correct: services are called while faults of services and of nodes are injected and removed,
 * and the results of the tool are compared with those of the callers. Clusters have all roles on each node, one admin node, or
 * separate roles. Healthy workloads that resemble faults run all the time.
 *
 *   npm run proof -- truth [--seeds 1,2,3 --minutes 20 --out DIR]
 *   npm run proof -- truth --seeds 1 --only endpoint-stops,blip     only these faults of services, or `services` for all of them
 *   npm run proof -- truth --only shares     only faults that affect a share of the calls, 3 min for a seed; `rounds` is all the rest
 *
 * The exit code is 1 if a result was wrong, and 2 if one of them was a false pass. The rules are in truth/judgement.ts and
 * shares/demand.ts, and described in README.md.
 */
import { mkdir, mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { mountDisk } from '@restate-preflight/local-cluster'
import {
  enterOwnNetwork,
  serveCounter,
  skippedFor,
  whyNoCuts,
} from '@restate-preflight/local-cluster/harness'
import { proveShares } from './shares/prove.ts'
import { layoutOf } from './truth/layouts.ts'
import { randomOf } from './truth/random.ts'
import { play, type Played, type Setting } from './truth/round.ts'
import { scheduleOf } from './truth/schedule.ts'
import { serviceFaultsNamed } from './truth/service-faults.ts'
import {
  closingLine,
  falsePassesOf,
  isProven,
  partsTableOf,
  partTallyOf,
  tableOf,
  type Tally,
} from './truth/summary.ts'

const partitions = 8

const { values: options } = parseArgs({
  options: {
    seeds: { type: 'string', default: '1,2,3' },
    minutes: { type: 'string', default: '20' },
    out: { type: 'string' },
    only: { type: 'string' },
  },
})
const hasShares = options.only === undefined || options.only === 'shares'
const only = hasShares || options.only === 'rounds' ? undefined : serviceFaultsNamed(options.only ?? '')

const startedMs = performance.now()
const say = (kind: string, text: string): void => {
  const seconds = Math.round((performance.now() - startedMs) / 1_000)
  const clock = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
  console.log(`${clock.padStart(6)}  ${kind.padEnd(6)} ${text}`)
}

const canMountDisk = (): boolean => {
  using disk = asDisposable(mountDisk())
  if (disk.reason !== undefined) skippedFor(`cannot fill a disk: ${disk.reason}`)
  return disk.reason === undefined
}

const asDisposable = (mounted: ReturnType<typeof mountDisk>) => ({
  reason: 'path' in mounted ? undefined : mounted.unavailable,
  [Symbol.dispose]: () => {
    if ('path' in mounted) mounted[Symbol.dispose]()
  },
})

const canCutConnections = (): boolean => {
  const reason = whyNoCuts()
  if (reason === undefined) enterOwnNetwork()
  else skippedFor(`cannot cut connections: ${reason}`)
  return reason === undefined
}

const proveSeed = async (
  seed: number,
  minutes: number,
  setting: Omit<Setting, 'random'>,
  canFillDisk: boolean,
): Promise<Tally> => {
  const beganMs = performance.now()
  const random = randomOf(seed)
  const played: Played[] = []
  const rounds = only
    ? [{ layout: layoutOf(seed, 0), serviceFaults: only, steps: [] }]
    : scheduleOf({ seed, minutes, partitions, canFillDisk, canCut: setting.canCut })
  for (const [index, round] of rounds.entries()) {
    say('round', `${index + 1} of ${rounds.length}, seed ${seed}, ${round.layout.name}`)
    played.push(await play(round, `seed-${seed}-round-${index + 1}`, { ...setting, random }))
  }
  const judged = played.flatMap((each) => each.judged)
  const calls = played.flatMap((each) => each.calls)
  const countOf = (kind: string): number => judged.filter(({ verdict }) => verdict.kind === kind).length
  return {
    seed,
    minutes: (performance.now() - beganMs) / 60_000,
    checks: judged.length,
    nodes: partTallyOf('nodes', judged),
    services: partTallyOf('services', judged),
    inconclusive: countOf('inconclusive'),
    crashes: countOf('crash'),
    hangs: countOf('hang'),
    longestMs: Math.max(0, ...judged.map(({ run }) => run.endedMs - run.beganMs)),
    calls: calls.length,
    givenUp: calls.filter(({ givenUpMs }) => givenUpMs !== null).length,
    gaps: played.flatMap((each) => each.gaps),
  }
}

const main = async (): Promise<number> => {
  const canCut = canCutConnections()
  const interruption = new AbortController()
  // Not `once`: without another listener for the signal, execa ends the process.
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => interruption.abort(name))
  const out =
    options.out === undefined ? await mkdtemp(join(tmpdir(), 'preflight-truth-')) : resolve(options.out)
  await mkdir(out, { recursive: true })
  say('note', `output folder: ${out}`)
  const canFillDisk = canMountDisk()
  await using service = await serveCounter()
  const setting = {
    partitions,
    canCut,
    service,
    out,
    signal: interruption.signal,
    say,
  }
  const tallies: Tally[] = []
  let exitCode = 0
  try {
    for (const seed of options.seeds.split(',').map(Number)) {
      if (hasShares) exitCode = Math.max(exitCode, await proveShares('check', seed, out, setting.signal))
      if (options.only !== 'shares')
        tallies.push(await proveSeed(seed, Number(options.minutes), setting, canFillDisk))
    }
  } catch (error) {
    if (!interruption.signal.aborted) throw error
    console.log(`interrupted by ${String(interruption.signal.reason)}`)
    return 130
  }
  if (tallies.length === 0) return exitCode
  for (const { seed, gaps } of tallies) for (const gap of gaps) say('GAP', `seed ${seed}, ${gap}`)
  console.log(`\n${tableOf(tallies)}\n\n${partsTableOf(tallies)}\n\n${closingLine(tallies)}`)
  if (tallies.some((tally) => falsePassesOf(tally) > 0)) return 2
  return Math.max(exitCode, isProven(tallies) ? 0 : 1)
}

process.exitCode = await main()
