/**
 * Measures the cost of a whole `check` on large simulated clusters, because real ones of this size do not fit on one machine. The
 * growth matters most: with four times the partitions, a check may take at most six times the CPU time. `npm run bench -- scale`, or
 * `npm run bench -- scale 200x8192` for some sizes; exit code 1 after a regression.
 */
import type { Report } from '@restate-preflight/engine'
import { measureCli } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { type Figure, printFigures } from './goals/goals.ts'

interface Size {
  readonly nodes: number
  readonly partitions: number
  /** The budget for the peak memory. */
  readonly megabytes: number
}

interface Measured {
  readonly size: Size
  readonly report: Report
  readonly wallSeconds: number
  readonly cpuSeconds: number
  readonly megabytes: number
}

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

const measure = async (size: Size, timeout: string): Promise<Measured> => {
  // Like in real clusters of this size, only the first five nodes have all roles.
  await using cluster = await simulate({
    partitions: size.partitions,
    nodes: Array.from({ length: size.nodes }, (_, index) =>
      index < 5 ? {} : { roles: ['http-ingress', 'worker', 'log-server'] },
    ),
  })
  const args = ['check', '-s', cluster.addresses[0] ?? '', '-o', 'json', '--timeout', timeout, ...patience]
  const { stdout, durationMs, used } = await measureCli(args, heapIn(size))
  const measured = {
    size,
    report: JSON.parse(stdout) as Report,
    wallSeconds: durationMs / 1000,
    cpuSeconds: (used.userCPUTime + used.systemCPUTime) / 1e6,
    megabytes: (used.maxRSS * 1024) / 1e6,
  }
  print(measured)
  return measured
}

const print = ({ size, report: { run, verdict }, wallSeconds, cpuSeconds, megabytes }: Measured): void => {
  const figures = [
    `${cpuSeconds.toFixed(1)} s of CPU time in ${wallSeconds.toFixed(1)} s`,
    `${run.rpcs} requests`,
    `${(run.bytesReceived / 1e6).toFixed(0)} MB received`,
    `${megabytes.toFixed(0)} MB peak memory`,
    verdict,
  ]
  console.log(`${nameOf(size)}: ${figures.join(', ')}`)
}

/**
 * One read of each epoch, and two reads of the nodes: 12 RPCs for each, and the probes. On a busy machine, some slow reads are also
 * sent to a second node.
 */
const requestBudget = ({ nodes, partitions }: Size): number =>
  Math.floor((partitions + 2 * (12 * nodes + 1_024 + 10)) * 1.1)

const figuresOf = (measured: Measured, all: readonly Measured[]): readonly Figure[] => {
  const { size, report, cpuSeconds, megabytes } = measured
  const name = nameOf(size)
  const quarter = all.find(
    (other) => other.size.nodes === size.nodes && other.size.partitions === Math.round(size.partitions / 4),
  )
  return [
    { figure: `${name}, requests`, value: report.run.rpcs, goal: requestBudget(size) },
    { figure: `${name}, MB of memory`, value: megabytes, goal: size.megabytes },
    {
      figure: `${name}, checks without a result`,
      value: report.checks.filter(({ outcome }) => outcome === 'unknown' || outcome === 'error').length,
      goal: 0,
    },
    { figure: `${name}, exit code`, value: report.gate.exitCode, goal: 0 },
    ...(quarter === undefined
      ? []
      : [
          {
            figure: `${name} ÷ ${nameOf(quarter.size)}, CPU time`,
            value: cpuSeconds / quarter.cpuSeconds,
            goal: 6,
            recorded: 4.3,
          },
        ]),
  ]
}

/** A check that cannot read everything in time must end, and be inconclusive. */
const cutOff = async (): Promise<readonly Figure[]> => {
  const { report, wallSeconds } = await measure(largest, '20s')
  const figure = `${nameOf(largest)} with --timeout 20s`
  return [
    { figure: `${figure}, seconds`, value: wallSeconds, goal: 80 },
    { figure: `${figure}, verdicts`, value: report.verdict === 'inconclusive' ? 0 : 1, goal: 0 },
  ]
}

const main = async (names: readonly string[]): Promise<void> => {
  const chosen = sizes.filter((size) => names.length === 0 || names.includes(nameOf(size)))
  if (chosen.length < names.length) throw new RangeError(`the sizes are ${sizes.map(nameOf).join(', ')}`)
  const all: Measured[] = []
  for (const size of chosen) all.push(await measure(size, '15m'))
  const figures = [
    ...all.flatMap((measured) => figuresOf(measured, all)),
    ...(chosen.includes(largest) ? await cutOff() : []),
  ]
  console.log()
  printFigures(...figures)
}

await main(process.argv.slice(2))
