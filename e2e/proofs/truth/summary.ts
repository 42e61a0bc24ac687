import type { Judgement, Part } from './judgement.ts'

/** How many checks could have been wrong about nodes or about services, and how many were. */
export interface PartTally {
  /** Checks that began after callers had failed for 10 s. */
  readonly mustFail: number
  readonly falsePasses: number
  /** Checks during which all callers succeeded. */
  readonly mustPass: number
  readonly falseAlarms: number
}

/** The results of a seed. */
export interface Tally {
  readonly seed: number
  readonly minutes: number
  readonly checks: number
  readonly nodes: PartTally
  readonly services: PartTally
  /** Exit code 3 although the cluster was healthy. */
  readonly inconclusive: number
  readonly crashes: number
  readonly hangs: number
  readonly longestMs: number
  readonly calls: number
  readonly givenUp: number
  /** Faults of services that did not test what they should. */
  readonly gaps: readonly string[]
}

export const partTallyOf = (part: Part, judged: readonly Judgement[]): PartTally => {
  const countOf = (kind: string): number =>
    judged.filter(({ verdict }) => verdict.kind === kind && 'part' in verdict && verdict.part === part).length
  return {
    mustFail: judged.filter(({ mustFail }) => mustFail === part).length,
    falsePasses: countOf('false pass'),
    mustPass: judged.filter(({ mustPass }) => mustPass.includes(part)).length,
    falseAlarms: countOf('false alarm'),
  }
}

export const falsePassesOf = ({ nodes, services }: Tally): number => nodes.falsePasses + services.falsePasses
const falseAlarmsOf = ({ nodes, services }: Tally): number => nodes.falseAlarms + services.falseAlarms

const columns: readonly (readonly [string, (tally: Tally) => number | string])[] = [
  ['seed', ({ seed }) => seed],
  ['min', ({ minutes }) => minutes.toFixed(1)],
  ['checks', ({ checks }) => checks],
  ['inconclusive', ({ inconclusive }) => inconclusive],
  ['crashes', ({ crashes }) => crashes],
  ['hangs', ({ hangs }) => hangs],
  ['longest', ({ longestMs }) => `${(longestMs / 1_000).toFixed(1)} s`],
  ['calls', ({ calls }) => calls],
  ['given up', ({ givenUp }) => givenUp],
]

export const tableOf = (tallies: readonly Tally[]): string =>
  aligned([
    columns.map(([title]) => title),
    ...tallies.map((tally) => columns.map(([, of]) => String(of(tally)))),
  ])

/** A row for the nodes and one for the services of each seed. */
export const partsTableOf = (tallies: readonly Tally[]): string =>
  aligned([
    ['seed', 'part', 'callers had failed for 10 s', 'false passes', 'all callers succeeded', 'false alarms'],
    ...tallies.flatMap((tally) =>
      (['nodes', 'services'] as const).map((part) => {
        const { mustFail, falsePasses, mustPass, falseAlarms } = tally[part]
        return [tally.seed, part, mustFail, falsePasses, mustPass, falseAlarms].map(String)
      }),
    ),
  ])

const aligned = (rows: readonly (readonly string[])[]): string => {
  const widths = (rows[0] ?? []).map((_, index) => Math.max(...rows.map((row) => row[index]?.length ?? 0)))
  return rows.map((row) => row.map((cell, index) => cell.padStart(widths[index] ?? 0)).join('  ')).join('\n')
}

export const closingLine = (tallies: readonly Tally[]): string => {
  const sum = (of: (tally: Tally) => number): number => tallies.reduce((total, tally) => total + of(tally), 0)
  const count = (number: number, one: string, many = `${one}s`): string =>
    `${number} ${number === 1 ? one : many}`
  return [
    count(tallies.length, 'seed'),
    `${Math.round(sum(({ minutes }) => minutes))} min`,
    count(
      sum(({ checks }) => checks),
      'check',
    ),
    count(sum(falsePassesOf), 'false pass', 'false passes'),
    count(sum(falseAlarmsOf), 'false alarm'),
    `${sum(({ inconclusive }) => inconclusive)} inconclusive without cause`,
    count(
      sum(({ crashes }) => crashes),
      'crash',
      'crashes',
    ),
    count(
      sum(({ hangs }) => hangs),
      'hang',
    ),
  ].join(' · ')
}

/** Whether there were runs, each fault of services was tested, and all runs were correct. */
export const isProven = (tallies: readonly Tally[]): boolean =>
  tallies.every(
    (tally) =>
      tally.checks > 0 &&
      tally.gaps.length === 0 &&
      falsePassesOf(tally) + falseAlarmsOf(tally) + tally.inconclusive + tally.crashes + tally.hangs === 0,
  )
