import { agree } from '@restate-preflight/core'
import {
  capitalized,
  elapsed,
  explainMask,
  handlerKey,
  positionText,
  withSeparators,
} from '@restate-preflight/core/host'
import type { CallsAt, CallsReport, HandlerTraffic, TrafficReport } from '@restate-preflight/engine'
import { callCells } from './call-cells.ts'
import { clusterLine } from './cluster-line.ts'
import { hanging, listed, wrap } from './screen/layout.ts'
import {
  beside,
  type Block,
  joinBlocks,
  type Page,
  pageOf,
  stepsBlock,
  textWidth,
  title,
} from './screen/page.ts'
import { printable } from './printable.ts'
import { type Column, fittingTable, tableLines } from './screen/table.ts'
import { reasoningTexts } from './reasoning-text.ts'
import type { ReporterOptions } from './reporter.ts'

/** The result of `calls` for people: a row for each handler, or everything about one handler. */
export const callsPretty = (original: CallsReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const { traffic, openCalls, error, notes, nextSteps } = report
  const [only] = openCalls === null ? [] : (traffic?.handlers ?? [])
  const maskNotes =
    only === undefined ? [] : explainMask([only.problem, ...only.errors.map(({ text }) => text)])
  return joinBlocks([
    ...(traffic === null
      ? []
      : only === undefined
        ? [overview(page, traffic, report)]
        : details(page, only, traffic, openCalls ?? [])),
    [
      ...(error === null
        ? []
        : [
            ...title(
              page,
              `${page.style.warning('?')} `,
              `The ${traffic === null ? '' : 'open '}calls could not be read`,
            ),
            ...sentence(page, `${error.code}: ${error.message}`),
          ]),
      ...[...notes, ...maskNotes].flatMap((note) => sentence(page, note)),
      ...stepsBlock(page, nextSteps, 2),
    ],
    clusterLine(report)
      .flatMap((line) => sentence(page, line))
      .map(page.style.faint),
  ])
}

/** For `check -v`: the handlers with calls, and how each one was judged. */
export const trafficBlock = (page: Page, traffic: TrafficReport | undefined): Block => {
  const called = traffic?.handlers.filter(({ state }) => state !== 'idle') ?? []
  if (traffic === undefined || called.length === 0) return []
  return [
    ...title(page, '', `Calls of the ${windowOf(traffic)}`),
    ...table(page, called, ({ reasoning }) =>
      reasoningTexts(reasoning).flatMap((text) => sentence(page, text, '    ')),
    ),
  ]
}

const marks = {
  outage: { glyph: '✗', tone: 'bad' },
  doubt: { glyph: '?', tone: 'warning' },
  fine: { glyph: '✓', tone: 'good' },
  idle: { glyph: '·', tone: 'notice' },
} as const

const sentence = (page: Page, text: string, head = '  '): Block =>
  hanging(head, wrap(text, textWidth(page) - head.length))

const windowOf = ({ windowSeconds }: TrafficReport): string => `last ${elapsed(windowSeconds * 1_000)}`

const callsText = (count: number): string => `${withSeparators(count)} ${agree(count, 'call', 'calls')}`

const overview = (page: Page, traffic: TrafficReport, { cluster }: CallsReport): Block => {
  const { handlers } = traffic
  const idle = handlers.filter(({ state, isRetained }) => state === 'idle' && isRetained)
  const label = idle.some(({ isEstimate }) => isEstimate) ? 'Not in the sample' : 'Not called'
  return [
    ...beside(page, title(page, '', `Calls of the ${windowOf(traffic)}`), cluster.name ?? ''),
    ...table(
      page,
      handlers.filter(({ state }) => page.verbose || state !== 'idle'),
    ),
    ...(idle.length === 0 || page.verbose
      ? []
      : sentence(page, `${label}: ${listed(idle.map(handlerKey), 3)}.`)),
    ...(handlers.length === 0 ? sentence(page, 'No service is registered.') : []),
  ]
}

const details = (
  page: Page,
  one: HandlerTraffic,
  traffic: TrafficReport,
  openCalls: readonly CallsAt[],
): readonly Block[] => {
  const { state, problem, errors, service, isEstimate, isRetained } = one
  const { glyph, tone } = marks[state]
  const calm = state === 'fine' ? 'works' : isRetained && !isEstimate ? 'was not called' : 'shows no calls'
  const answer = problem === null ? `${handlerKey(one)} ${calm}` : capitalized(problem)
  const section = (
    name: string,
    items: readonly string[],
    below: (index: number) => Block = () => [],
  ): Block =>
    items.length === 0
      ? []
      : [
          `  ${page.style.strong(name)}`,
          ...items.flatMap((item, index) => [...sentence(page, item, '  • '), ...below(index)]),
        ]
  return [
    [
      ...beside(page, title(page, `${page.style[tone](glyph)} `, answer), windowOf(traffic)),
      ...table(page, state === 'idle' ? [] : [one]),
      ...reasoningTexts(one.reasoning).flatMap((text) => sentence(page, text)),
    ],
    section(
      'Most frequent errors',
      errors.map(
        ({ calls, text, example }) =>
          `${isEstimate ? '~' : ''}${callsText(calls)}: ${text}${example === null ? '' : ` (${example})`}`,
      ),
    ),
    section(
      'Open calls',
      openCalls.map((calls) => openText(calls, service)),
      (index) => (openCalls[index]?.position?.thrownAt ?? []).map((line) => `      at ${line}`),
    ),
  ]
}

/** `8 calls are in the step "charge". The oldest arrived 16 min ago.` */
export const openText = (
  { position, calls, isEstimate, oldestSeconds, example }: CallsAt,
  service: string,
): string => {
  const doing =
    position === null ? agree(calls, 'runs or waits', 'run or wait') : positionText(position, service, calls)
  const age = `${agree(calls, 'It', 'The oldest')} arrived ${elapsed(oldestSeconds * 1_000)} ago`
  return `${isEstimate ? '~' : ''}${callsText(calls)} ${doing}. ${age}${example === null ? '.' : `: ${example}`}`
}

/** The room that the figures and the plot need. */
const figuresWidth = 52

/** If names would push the plot off the page, the handlers are grouped under their services. A name that is still too long gets its own line. */
const table = (
  page: Page,
  all: readonly HandlerTraffic[],
  below: (one: HandlerTraffic) => Block = () => [],
): Block => {
  const isGrouped = all.length > 1 && all.some((one) => handlerKey(one).length > page.width - figuresWidth)
  const handlers = isGrouped ? [...Map.groupBy(all, ({ service }) => service).values()].flat() : all
  const nameOf = (one: HandlerTraffic): string => (isGrouped ? one.handler : handlerKey(one))
  const isLong = (one: HandlerTraffic): boolean => nameOf(one).length > page.width - 42
  const name: Column<HandlerTraffic> = { title: '', text: (one) => (isLong(one) ? '' : nameOf(one)), rank: 0 }
  const fitting = fittingTable(
    { ...page, width: page.width - 2 },
    handlers,
    [name, ...columns],
    ({ state }) => marks[state],
  )
  if (fitting === null) return []
  return tableLines(fitting, handlers)
    .flatMap((line, index) => {
      const one = handlers[index - 1]
      if (one === undefined) return line
      const head =
        isGrouped && handlers[index - 2]?.service !== one.service ? [page.style.strong(one.service)] : []
      if (!isLong(one)) return [...head, line, ...below(one)]
      const afterMark = line.indexOf(' ')
      return [
        ...head,
        `${line.slice(0, afterMark)} ${nameOf(one)}`,
        ` ${line.slice(afterMark)}`,
        ...below(one),
      ]
    })
    .map((line) => `  ${line}`)
}

const bars = '▁▂▃▄▅▆▇█'

/** The failing share of each step. A dot is a step without calls, and the lowest bar is a step without failures. */
const plotOf = ({ series }: HandlerTraffic): string =>
  (series?.calls ?? [])
    .map((calls, step) =>
      calls === 0 ? '·' : bars[Math.ceil(((bars.length - 1) * (series?.failed[step] ?? 0)) / calls)],
    )
    .join('')

const columns: readonly Column<HandlerTraffic>[] = [
  ...(['calls', 'failed', 'open', 'median', 'p90'] as const).map((name, index): Column<HandlerTraffic> => ({
    title: name,
    text: (one) => callCells(one)[name],
    alignRight: true,
    rank: Math.max(index - 2, 0),
  })),
  { title: 'failures', text: plotOf, rank: 3 },
]
