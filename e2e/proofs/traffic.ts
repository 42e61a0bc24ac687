/**
 * Runs the judge over recorded calls, without a server. It counts the alarms on the calls as they are, the releases of unchanged code that
 * fail, and the injected faults that are found.
 *
 *   npm run proof -- traffic [FOLDER] [--short] [--seed 1] [--only PATTERN] [--details]
 *
 * FOLDER has files `*.csv` or `*.csv.gz` with the columns start_ms,duration_ms,status,handler. A file named `invented` is not part of the
 * totals. Without a folder, seeded series are judged. `--short` reads every ten minutes instead of each, and makes a quarter of the releases.
 * The exit code is 1 if a goal is missed. The goals are set for the recordings that e2e/proofs/README.md names.
 */
import { parseArgs } from 'node:util'
import { type Behavior, randomWorkload, type Workload } from '@restate-preflight/testkit/traffic'
import { firstCallSeconds, readRecordings } from './traffic/recordings.ts'
import { alarmsIn, busyMoments, isFound, outageAt, verifyAt, withFault } from './traffic/trials.ts'
import { randomOf } from './truth/random.ts'

const {
  values: options,
  positionals: [folder],
} = parseArgs({
  allowPositionals: true,
  options: {
    short: { type: 'boolean', default: false },
    details: { type: 'boolean', default: false },
    seed: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
  },
})

/** The real incidents of the recordings, in hours. */
const incidents = new Map([['agent-tools/workflow_run', { from: 72, to: 82 }]])

const error: Behavior = { error: '[500] error' }
const hang: Behavior = { takes: Infinity }
const [releases, faults] = options.short ? [10, 2] : [40, 8]

const columns = [
  'alarms',
  'medium',
  'releases',
  'failed',
  'unclear',
  'faults',
  'found',
  'hanging',
  'passed',
] as const
type Counts = Record<(typeof columns)[number] | 'missed' | 'days', number>

const hourOf = (time: number): number => (time - firstCallSeconds) / 3_600

const detail = (time: number, text: string): void => {
  if (options.details) console.log(`  hour ${hourOf(time).toFixed(3)}: ${text}`)
}

const measure = async ({ name, calls }: Workload): Promise<Counts> => {
  const random = randomOf(Number(options.seed) + calls.length)
  const { outages: alarms, doubts } = alarmsIn(calls, options.short ? 600 : 60)
  for (const { at, problem } of alarms) detail(at, `alarm, ${problem}`)
  for (const { at, problem } of doubts) detail(at, `medium finding, ${problem}`)
  const moments = busyMoments(calls, 600, 25, random)
  const exitCodes = async (count: number, hanging: number): Promise<readonly number[]> => {
    const codes = []
    for (const time of moments.slice(0, count)) {
      const { exitCode, because } = await verifyAt(withFault(calls, time, hanging, hang, random), time)
      if ((exitCode === 0) !== (hanging === 0)) detail(time, `exit ${exitCode}, ${because}`)
      codes.push(exitCode)
    }
    return codes
  }
  const [unchanged, hanging] = [await exitCodes(releases, 0), await exitCodes(faults, 0.5)]
  const found = busyMoments(calls, 1_800, 50, random)
    .slice(0, faults)
    .filter((time) => outageAt(calls, time) === undefined)
    .flatMap((time) =>
      [error, hang].map((fault) => isFound(withFault(calls, time, 0.2, fault, random), time)),
    )
  const real = incidents.get(name)
  return {
    days: ((calls.at(-1)?.at ?? 0) - (calls[0]?.at ?? 0)) / 86_400,
    alarms: alarms.length,
    medium: doubts.length,
    releases: unchanged.length,
    failed: unchanged.filter((code) => code === 1).length,
    unclear: unchanged.filter((code) => code === 3).length,
    faults: found.length,
    found: found.filter(Boolean).length,
    hanging: hanging.length,
    passed: hanging.filter((code) => code === 0).length,
    missed: Number(
      real !== undefined && !alarms.some(({ at }) => hourOf(at) >= real.from && hourOf(at) <= real.to),
    ),
  }
}

const ownSeries = (): readonly Workload[] => {
  console.log('No folder was given, so seeded series are judged.')
  const random = randomOf(Number(options.seed))
  return Array.from({ length: 30 }, () => randomWorkload(random, 2_000))
}

const printRow = (cells: readonly (string | number)[], name: string): void =>
  console.log(`${cells.map((cell) => String(cell).padStart(9)).join('')}  ${name}`)

const workloads = folder === undefined ? ownSeries() : readRecordings(folder)
const counted: Counts[] = []
printRow(columns, 'handler')
for (const workload of workloads.filter(({ name }) => new RegExp(options.only).test(name))) {
  const counts = await measure(workload)
  printRow(
    columns.map((column) => counts[column]),
    workload.name,
  )
  if (!workload.name.startsWith('invented/')) counted.push(counts)
}

const sum = (column: keyof Counts): number => counted.reduce((all, counts) => all + counts[column], 0)
const goals: readonly (readonly [isMet: boolean, result: string, goal: string])[] = [
  [sum('alarms') <= 30, `${sum('alarms')} alarms in ${sum('days').toFixed(0)} handler-days`, 'at most 30'],
  [sum('missed') === 0, `${sum('missed')} known incidents were missed`, 'none'],
  [
    sum('found') / sum('faults') >= 0.9,
    `${sum('found')} of ${sum('faults')} faults in 20% of the calls were found`,
    '90%',
  ],
  [
    sum('failed') <= 2,
    `${sum('failed')} of ${sum('releases')} unchanged releases failed, and ${sum('unclear')} were inconclusive`,
    'at most 2 fail',
  ],
  [sum('passed') === 0, `${sum('passed')} of ${sum('hanging')} releases with 50% hangs passed`, 'none'],
]
console.log(`\n  ${sum('medium')} medium findings`)
for (const [isMet, result, goal] of goals) console.log(`${isMet ? '✓' : '✗'} ${result} (goal: ${goal})`)
process.exitCode = Number(goals.some(([isMet]) => !isMet))
