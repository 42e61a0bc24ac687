/**
 * Measures the cost of a whole `check` on large simulated clusters, because real ones of this size do not fit on one machine. The
 * growth matters most: with four times the partitions, a check may take at most six times the CPU time. `npm run bench -- scale`, or
 * `npm run bench -- scale 200x8192` for some sizes.
 */
import assert from 'node:assert/strict'
import type { Report } from '@restate-preflight/engine'
import { measureCli } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { buildsToCompare, measureInTurn } from './goals/compare-builds.ts'
import { type Comparison, type Figure, printFigures } from './goals/goals.ts'
import { listUsage, readUsage, type Usage } from './goals/usage.ts'

interface Size {
  readonly nodes: number
  readonly partitions: number
  /** The budget for the peak memory. */
  readonly megabytes: number
}

interface Measured extends Usage<Comparison> {
  readonly size: Size
  readonly requests: Comparison
}

const builds = await buildsToCompare()

const largest: Size = { nodes: 200, partitions: 65_535, megabytes: 2_000 }
const sizes: readonly Size[] = [
  { nodes: 5, partitions: 4_096, megabytes: 1_000 },
  { nodes: 5, partitions: 16_384, megabytes: 1_000 },
  { nodes: 5, partitions: 65_535, megabytes: 1_000 },
  { nodes: 200, partitions: 8_192, megabytes: 1_000 },
  largest,
]

const nameOf = ({ nodes, partitions }: Size): string => `${nodes}x${partitions}`

/** The heap that Node.js chooses in a container of this size. With more memory, it lets garbage grow to several times the data in use. */
const heapIn = ({ megabytes }: Size): readonly string[] => [
  `--max-old-space-size=${megabytes / 2}`,
  '--max-semi-space-size=16',
]

/** One process simulates all nodes, so they answer much more slowly than real ones. */
const patience = [
  ...['--connect-timeout', '1m', '--rpc-timeout', '3m', '--settle', '10m'],
  ...['--skip', 'health/metadata-reads-are-quick'],
]

const measure = async (size: Size, timeout: string, judge: (report: Report) => void): Promise<Measured> => {
  // Like in real clusters of this size, only the first five nodes have all roles.
  await using cluster = await simulate({
    partitions: size.partitions,
    nodes: Array.from({ length: size.nodes }, (_, index) =>
      index < 5 ? {} : { roles: ['http-ingress', 'worker', 'log-server'] },
    ),
  })
  const args = ['check', '-s', cluster.addresses[0] ?? '', '-o', 'json', '--timeout', timeout, ...patience]
  const costs = await measureInTurn(builds, 1, async (build) => {
    const result = await measureCli(args, heapIn(size), { build })
    const report = JSON.parse(result.stdout) as Report
    judge(report)
    return { ...readUsage(result), requests: report.run.rpcs }
  })
  return { size, ...costs }
}

const assertPass = ({ checks, gate }: Report): void => {
  const undecided = checks.filter(({ outcome }) => outcome === 'unknown' || outcome === 'error')
  assert.deepEqual([gate.exitCode, undecided.map(({ id }) => id)], [0, []])
}

/**
 * One read of each epoch, and two reads of the nodes: 12 RPCs for each, and the probes. On a busy machine, some slow reads are also
 * sent to a second node.
 */
const requestBudget = ({ nodes, partitions }: Size): number =>
  Math.floor((partitions + 2 * (12 * nodes + 1_024 + 10)) * 1.1)

const figuresOf = (measured: Measured, all: readonly Measured[]): readonly Figure[] => {
  const { size, requests, cpuSeconds } = measured
  const name = nameOf(size)
  const quarter = all.find(
    (other) => other.size.nodes === size.nodes && other.size.partitions === Math.round(size.partitions / 4),
  )
  return [
    { figure: `${name}, requests`, ...requests, goal: requestBudget(size) },
    ...listUsage(name, measured, { megabytes: size.megabytes }),
    ...(quarter === undefined
      ? []
      : [
          {
            figure: `${name} ÷ ${nameOf(quarter.size)}, CPU time`,
            value: cpuSeconds.value / quarter.cpuSeconds.value,
            goal: 6,
          },
        ]),
  ]
}

/** A check that cannot read everything in time must end, and be inconclusive. */
const cutOff = async (): Promise<Figure> => {
  const { seconds } = await measure(largest, '20s', ({ verdict }) => assert.equal(verdict, 'inconclusive'))
  return { figure: `${nameOf(largest)} with --timeout 20s, seconds`, ...seconds, goal: 80 }
}

const main = async (names: readonly string[]): Promise<void> => {
  const chosen = sizes.filter((size) => names.length === 0 || names.includes(nameOf(size)))
  if (chosen.length < names.length) throw new RangeError(`the sizes are ${sizes.map(nameOf).join(', ')}`)
  const all: Measured[] = []
  for (const size of chosen) {
    const measured = await measure(size, '15m', assertPass)
    all.push(measured)
    printFigures(...figuresOf(measured, all))
  }
  if (chosen.includes(largest)) printFigures(await cutOff())
}

await main(process.argv.slice(2))
