import { counted } from '@restate-preflight/core'
import { secondsText } from '@restate-preflight/core/host'
import type { WaitReport, WaitStep } from '@restate-preflight/engine'
import { namesOf } from './node-names.ts'
import { hanging, listed, wrap, wrapParts } from './screen/layout.ts'
import { joinBlocks, pageOf, stepsBlock, type Block, type Page } from './screen/page.ts'
import { printable } from './printable.ts'
import type { ReporterOptions } from './reporter.ts'

/**
 * The result of `wait` for people: one line if the conditions were met, or else the reason and the next steps. With -v, also shows
 * the changes and the nodes.
 */
export const waitPretty = (original: WaitReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const { style, width } = page
  const goals = report.conditions.map((condition) => condition.for).join(' and ')
  const effort = `${secondsText(report.durationMs)}, ${counted(report.polls, 'snapshot')}, ${counted(report.rpcs, 'RPC')}`
  if (report.met) {
    const lines = [`${goals}, after ${effort}`, ...(report.notes ?? [])].flatMap((text) =>
      wrap(text, width - 2),
    )
    return joinBlocks([hanging(`${style.good('✓')} `, lines)])
  }
  const { nextSteps } = report.cluster
  return joinBlocks([
    hanging(`${style.bad('✗')} `, wrap(`not ${goals}: ${report.reason ?? 'unknown reason'}`, width - 2)),
    // With a single condition, the reason already contains everything.
    report.conditions
      .filter(({ met }) => !met && report.conditions.length > 1)
      .flatMap((condition) =>
        hanging('  • ', wrap(`${condition.for}: ${condition.because}`, width - 4)).map(style.faint),
      ),
    stepsBlock(page, nextSteps),
    ...(page.verbose ? seen(page, report) : []),
    [style.faint(`${effort} · exit ${report.exitCode}`)],
  ])
}

/** The last changes usually show why the cluster made no further progress. */
const maxSeen = 10

const seen = (page: Page, { timeline, cluster }: WaitReport): readonly Block[] => {
  const last = timeline.at(-1)
  if (last === undefined) return []
  const before = timeline.length - maxSeen
  const byState = Map.groupBy(Object.keys(last.nodes), (key) => last.nodes[key])
  return [
    [
      page.style.strong('Seen'),
      ...(before > 0 ? [`  ${counted(before, 'change')} before`] : []),
      ...timeline.slice(-maxSeen).flatMap((step) => waitStepLines(step, page.width)),
    ],
    [
      page.style.strong('Nodes'),
      ...wrapParts(
        [...byState].map(([state, keys]) => `${listed(keys.map(namesOf(cluster.nodes)))} ${state}`),
        page.width - 2,
      ).map((line) => `  ${line}`),
    ],
  ]
}

/**
 * A change during `wait`: `+12.3 s  forming         waits for N3 to join (…)`. Wrapped if a width is given; in a log, it is one line.
 */
export const waitStepLines = (step: WaitStep, width = Number.POSITIVE_INFINITY): readonly string[] => {
  const head = `${`+${secondsText(step.afterMs)}`.padStart(8)}  ${step.state.padEnd(stateWidth)}  `
  const room = width - head.length
  const text = waitStepText(step)
  return room < narrowest
    ? [head.trimEnd(), ...wrap(text, width - 4).map((line) => `    ${line}`)]
    : hanging(head, wrap(text, room))
}

/** The text of a step without its time and state. Steps with the same text look the same to users. */
export const waitStepText = (step: WaitStep): string => {
  const { because, waitsFor, pending, illegal } = printable(step)
  return [
    waitsFor.length > 0 ? `waiting for ${waitsFor.join('; ')}` : because,
    // The missing parts of a state are already in the text, unless the nodes were not examined.
    ...pending
      .filter((condition) => !isState(condition.for) || step.state === 'not-examined')
      .map(pendingText),
    ...(illegal ? ['UNEXPECTED: this state cannot follow the previous one'] : []),
  ].join(' · ')
}

/** The status line in a terminal: the elapsed time, the time since the last change, and the pending conditions. */
export const waitPendingLine = (
  step: WaitStep,
  {
    afterMs,
    unchangedMs,
    holds,
  }: { readonly afterMs: number; readonly unchangedMs: number; readonly holds: boolean },
): string => {
  const pending = holds
    ? 'conditions met, waiting for --hold'
    : printable(step).pending.map(pendingText).join('; ')
  return `… ${secondsText(afterMs, 0)}, unchanged for ${secondsText(unchangedMs, 0)} · ${pending}`
}

type Pending = WaitStep['pending'][number]

const pendingText = (condition: Pending): string => `${condition.for}: ${condition.because}`

/** The other conditions have the form `PLUGIN/CHECK` or `service:NAME`. */
const isState = (condition: string): boolean => !/[/:]/.test(condition)

/** `metadata-unavailable` is the longest state. */
const stateWidth = 20
const narrowest = 24
