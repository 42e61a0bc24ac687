/**
 * Measures each command and each page of `serve` on three real nodes, at two sizes. The usual one has 20 services with 5 handlers,
 * 30 deployments, 5,000 calls and a history of a day. The large one has ten times as much, and a history of a year.
 *
 *   npm run bench -- commands [--seed N] [--rounds N] [--only TEXT,…]
 *
 * It needs Linux.
 */
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Report } from '@restate-preflight/engine'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64'
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus'
import { type Cost, measureLine, type Place } from './commands/cost.ts'
import { listFiles, listLines } from './commands/lines.ts'
import { measurePages } from './commands/pages.ts'
import { copyPast, writePast } from './commands/past.ts'
import { startSite } from './commands/site.ts'
import { buildsToCompare } from './goals/compare-builds.ts'
import { type Figure, isRegression, printFigures } from './goals/goals.ts'
import { listUsage, type Usage } from './goals/usage.ts'

type Costs = ReadonlyMap<string, Cost>

const { values: options } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
  },
})
const rounds = Number(options.rounds)
const builds = await buildsToCompare()
const isChosen = (name: string): boolean => options.only.split(',').some((text) => name.includes(text))

const measureSize = async (scale: number, days: number): Promise<Costs> => {
  const generator = xoroshiro128plus(Number(options.seed))
  const random = (): number => uniformFloat64(generator)
  await using folder = await mkdtempDisposable(join(tmpdir(), 'bench-commands-'))
  await using site = await startSite(scale, random)
  const config = {
    clusters: { shop: { addresses: site.cluster.addresses } },
    history: { file: 'history.db' },
  }
  const files = { ...listFiles(scale), 'restate-preflight.config.json': JSON.stringify(config) }
  const places: Place[] = []
  let run = ''
  for (const [index, build] of builds.entries()) {
    const cwd = join(folder.path, String(index))
    await mkdir(cwd)
    for (const [name, text] of Object.entries(files)) await writeFile(join(cwd, name), text)
    const first = 'check --cluster shop -o json --save-snapshot snapshot.json'.split(' ')
    const { stdout } = await runCli(index === 0 ? first : [...first, '--record'], { build, cwd })
    const history = join(cwd, 'history.db')
    if (index === 0) run = await writePast(history, JSON.parse(stdout) as Report, days, random)
    else copyPast(join(folder.path, '0', 'history.db'), history)
    places.push({ build, cwd })
  }

  const costs = new Map<string, Cost>()
  for (const line of listLines(site, `${days}d`, run)) {
    const { args, name = args.split(' -')[0] ?? '' } = line
    if (isChosen(name)) costs.set(name, await measureLine(line, places, line.isLong === true ? 1 : rounds))
  }
  return isChosen('page') ? new Map([...costs, ...(await measurePages(places, `${days}d`, rounds))]) : costs
}

const printTable = (usual: Costs, large: Costs): void => {
  console.log("| command or page | seconds | CPU seconds | ratio | MB | Restate's tool, seconds |")
  console.log('| --- | --: | --: | --: | --: | --: |')
  for (const [name, small] of usual) {
    const both = [small, large.get(name) ?? small] as const
    const show = (field: keyof Usage, digits: number): string =>
      both.map((cost) => cost[field].value.toFixed(digits)).join(' / ')
    const ratio = (both[1].cpuSeconds.value / small.cpuSeconds.value).toFixed(1)
    const peer = both.flatMap(({ peerSeconds }) => peerSeconds?.toFixed(2) ?? []).join(' / ')
    const cells = [show('seconds', 2), show('cpuSeconds', 2), ratio, show('megabytes', 0), peer]
    console.log(`| ${[name, ...cells].join(' | ')} |`)
  }
}

/** Only the figures that clearly differ from those of the earlier package, because there are hundreds. */
const printChanges = (size: string, costs: Costs): void => {
  const figures = [...costs].flatMap(([name, cost]) => listUsage(`${name}, ${size}`, cost))
  const isGain = ({ value, earlier, noise = 0 }: Figure): boolean =>
    earlier != null && value < earlier / 2 - noise
  printFigures(...figures.filter((figure) => isRegression(figure) || isGain(figure)))
}

const printGoals = (large: Costs): void => {
  const cpuOf = (name: string): number => large.get(name)?.cpuSeconds.value ?? NaN
  const megabytesOf = (name: string): number => large.get(name)?.megabytes.value ?? NaN
  const periods = ['trend', 'page: cluster', 'page: service', 'page: metadata store'].flatMap((name) =>
    Object.entries({ 'CPU time': cpuOf, memory: megabytesOf }).map(([unit, read]) => ({
      figure: `${name}, a year ÷ a day, ${unit}`,
      value: read(`${name}, everything`) / read(`${name}, a day`),
      goal: 2,
    })),
  )
  const parts = cpuOf('check --from, with findings') + cpuOf('check --from, with waivers')
  const pages = [...large.keys()].filter((name) => name.startsWith('page'))
  const figures = [
    ...periods,
    {
      figure: 'findings with waivers ÷ both alone',
      value: cpuOf('check --from, with both') / parts,
      goal: 1.5,
    },
    {
      figure: 'calls of one handler ÷ all',
      value: cpuOf('calls Service0/add') / cpuOf('calls'),
      goal: 0.33,
    },
    { figure: 'MB of serve', value: Math.max(...pages.map(megabytesOf)), goal: 512 },
  ]
  printFigures(...figures.filter(({ value }) => Number.isFinite(value)))
}

const usual = await measureSize(1, 1)
const large = await measureSize(10, 365)
printTable(usual, large)
console.log()
printGoals(large)
printChanges('usual', usual)
printChanges('large', large)
