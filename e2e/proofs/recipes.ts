/**
 * Follows the recipes of the deployment guide with twelve services on one server. Each gets two harmless releases and a broken one, which is
 * rolled back. One more service on each supported version of Restate gets only the broken release.
 *
 *   npm run proof -- recipes [--only 'go_|fixed_smoke' --verbose]
 *
 * Exit code 2 if a broken release passes. Exit code 1 if a harmless release fails, if more than one in 24 does not pass, or if the calls
 * show that a release was not as harmless or as broken as intended. Also 1 if a rollback is incomplete or harms a call, or if the median
 * time to the first good call is above 30 s.
 */
import { parseArgs } from 'node:util'
import { markdownTable } from '@restate-preflight/core/host'
import {
  availableVersions,
  defaultVersion,
  type LocalNode,
  startCluster,
} from '@restate-preflight/local-cluster'
import { type Lane, nameOf, type Released, releasesOf } from './recipes/releases.ts'
import type { WayBack } from './recipes/way-back.ts'
import { carts, type Command } from './sdks/toolchains.ts'

const allLanes: readonly Lane[] = [
  ['typescript', 'new', 'steady', 'hangs'],
  ['typescript', 'new', 'smoke', 'throws'],
  ['typescript', 'fixed', 'steady', 'reorders'],
  ['typescript', 'fixed', 'smoke', 'loses-mail'],
  ['python', 'new', 'steady', 'refuses'],
  ['python', 'new', 'smoke', 'loses-mail'],
  ['python', 'fixed', 'steady', 'throws'],
  ['python', 'fixed', 'smoke', 'refuses'],
  ['go', 'new', 'steady', 'loses-mail'],
  ['go', 'new', 'smoke', 'hangs'],
  ['go', 'fixed', 'steady', 'hangs'],
  ['go', 'fixed', 'smoke', 'throws'],
  ...availableVersions().map((version): Lane => ['typescript', 'new', 'steady', 'throws', version]),
]

const { values: options } = parseArgs({
  options: { only: { type: 'string', default: '' }, verbose: { type: 'boolean', default: false } },
})
const lanes = allLanes.filter((lane) => new RegExp(options.only).test(nameOf(lane)))
if (lanes.length === 0) throw new Error(`--only matches none of: ${allLanes.map(nameOf).join(', ')}.`)

const built: (readonly [Lane, Command])[] = []
for (const [language, own] of Map.groupBy(lanes, ([name]) => name)) {
  console.log(`Building ${language}`)
  const command = await carts[language]()
  built.push(...own.map((lane) => [lane, command] as const))
}

const isComplete = ({ scriptCode, verifyCode, lostCalls, disturbedCalls }: WayBack): boolean =>
  [scriptCode, verifyCode, lostCalls, disturbedCalls].every((value) => value === 0)

const results: Released[] = []
const prove = async (lane: Lane, command: Command, node: LocalNode): Promise<void> => {
  for await (const released of releasesOf(lane, command, node)) {
    const { service, code, hasBug, exitCode, seconds, harmedCalls, output, wayBack } = released
    results.push(released)
    console.log(`${service}, ${code}: exit code ${exitCode} after ${seconds} s, harmed calls: ${harmedCalls}`)
    if (options.verbose || exitCode !== Number(hasBug)) console.log(output.replaceAll(/^/gm, '    '))
    if (wayBack === undefined) continue
    const { output: printed, ...figures } = wayBack
    console.log(`${service}, rollback: ${JSON.stringify(figures)}`)
    if (options.verbose || !isComplete(wayBack)) console.log(printed.replaceAll(/^/gm, '    '))
  }
}
for (const [version = defaultVersion, own] of Map.groupBy(built, ([lane]) => lane[4])) {
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, version })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  await Promise.all(
    own.map(([lane, command]) =>
      prove(lane, command, cluster.node('n1')).catch((error: unknown) => {
        console.error(`FAILED ${nameOf(lane)}:`, error)
        process.exitCode = 1
      }),
    ),
  )
}

const { harmless = [], broken = [] } = Object.groupBy(results, ({ harmedCalls }) =>
  harmedCalls === 0 ? 'harmless' : 'broken',
)
const count = (all: readonly Released[], code: number): number =>
  all.filter(({ exitCode }) => exitCode === code).length
const codes = [0, 1, 3, 5]
const rows = Object.entries({ harmless, broken }).map(([name, all]) =>
  [name, all.length, ...codes.map((code) => count(all, code))].map(String),
)
console.log(`\n${markdownTable(['releases', 'all', ...codes.map((code) => `exit code ${code}`)], rows)}`)

const rollbacks = results.flatMap(({ wayBack }) => wayBack ?? [])
const times = rollbacks.flatMap(({ recoverySeconds }) => recoverySeconds ?? []).sort((a, b) => a - b)
const median = ((times[(times.length - 1) >> 1] ?? NaN) + (times[times.length >> 1] ?? NaN)) / 2
console.log(
  `\n${rollbacks.filter(isComplete).length} of ${rollbacks.length} rollbacks were complete and harmless. ${rollbacks.filter(({ hasMovedAll }) => hasMovedAll).length} needed --move-all.`,
)
if (times.length > 0)
  console.log(`First good call at a new address: median ${median} s (${times.join(', ')}).`)
if (!rollbacks.every(isComplete) || median > 30) process.exitCode = 1

const unintended = results.filter(({ hasBug, harmedCalls }) => hasBug !== harmedCalls > 0)
for (const { service, code } of unintended) console.log(`NOT AS INTENDED ${service}, ${code}`)
if (count(broken, 0) > 0) process.exitCode = 2
else if (unintended.length > 0 || count(harmless, 1) > 0 || 24 * count(harmless, 0) < 23 * harmless.length)
  process.exitCode = 1
