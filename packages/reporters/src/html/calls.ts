import { counted } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'
import type { CallSeries, JudgedCalls, TrafficReport, TrafficState } from '@restate-preflight/engine'
import { callCells } from '../call-cells.ts'
import { breakable, glyph, html, type Markup } from './markup.ts'

/** A service or a handler in a table of calls. */
export interface CallRow {
  readonly name: string
  readonly url: string | null
  readonly calls: JudgedCalls
  /** Shown below the name. */
  readonly note: string | null
}

/** Without calls, nothing shows that a service works. So an idle one is not green. */
export const callMarks = {
  outage: { glyph: '✗', tone: 'bad', word: 'outage' },
  doubt: { glyph: '?', tone: 'warning', word: 'unclear' },
  fine: { glyph: '✓', tone: 'good', word: 'no outage' },
  idle: { glyph: '–', tone: 'faint', word: 'idle' },
} as const satisfies Record<TrafficState, object>

/** The services with their calls, the worst first. Idle services are collapsed. `count` is the number of registered services. */
export const serviceTable = (
  traffic: TrafficReport,
  count: number,
  urlOf: (service: string) => string | null,
): Markup => {
  const rows = traffic.services.map((calls): CallRow => ({
    name: calls.service,
    url: urlOf(calls.service),
    calls,
    note: calls.problem,
  }))
  const { idle = [], called = [] } = Object.groupBy(rows, ({ calls }) =>
    calls.state === 'idle' ? 'idle' : 'called',
  )
  const window = elapsed(traffic.windowSeconds * 1_000)
  return html`${called.length === 0 ? null : callTable('Service', called, traffic)}
  ${
    idle.length === 0
      ? null
      : html`<details id="idle">
          <summary>${counted(idle.length, 'idle service')}</summary>
          <p class="faint">
            Restate shows no call in the last ${window}, so it is unknown whether they work.
          </p>
          <ul>
            ${idle.map((row) => html`<li data-name="${row.name}">${nameOf(row)}</li>`)}
          </ul>
        </details>`
  }
  ${count <= rows.length ? null : html`<p class="note">These are ${rows.length} of ${count} services. To see all of them, run <code>restate-preflight calls</code>.</p>`}`
}

/** The columns of `restate-preflight calls`. `subject` is the title of the first one. */
export const callTable = (
  subject: string,
  rows: readonly CallRow[],
  { windowSeconds }: TrafficReport,
): Markup =>
  html`<table class="calls">
    <caption>
      Calls of the last ${elapsed(windowSeconds * 1_000)}, the worst first.
      ${rows.some(({ calls }) => calls.isEstimate) ? '~ marks an estimate.' : null}
    </caption>
    <thead>
      <tr>
        ${[subject, 'Calls', 'Failed', 'Open', 'Median', 'p90', 'Trend'].map((title) => html`<th scope="col">${title}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${rows.map(tableRow)}
    </tbody>
  </table>`

const tableRow = (row: CallRow): Markup => {
  const { name, calls, note } = row
  const cells = callCells(calls)
  const { glyph: sign, tone, word } = callMarks[calls.state]
  return html`<tr class="${calls.state}" data-name="${name}">
    <th scope="row">
      <span class="mark ${tone}" title="${word}">${glyph(sign)}<span class="hidden">${word}:</span></span>
      ${nameOf(row)} ${note === null ? null : html`<small>${breakable(note)}</small>`}
    </th>
    <td>${cells.calls}</td>
    <td class="${calls.failed === 0 ? 'faint' : 'failed'}">${cells.failed}</td>
    <td class="${calls.open === 0 ? 'faint' : ''}">${cells.open}</td>
    <td>${cells.median}</td>
    <td>${cells.p90}</td>
    <td>${calls.series === null ? null : smallPlot(calls.series)}</td>
  </tr>`
}

const nameOf = ({ name, url }: CallRow): Markup =>
  url === null ? breakable(name) : html`<a href="${url}">${breakable(name)}</a>`

const plotHeight = 20

/** A bar for each step of the window. Its failed calls are red, and a single one remains visible. */
const smallPlot = ({ calls, failed }: CallSeries): Markup => {
  const highest = Math.max(1, ...calls)
  const bars = (counts: readonly number[]): string =>
    counts
      .map((count, index) =>
        count === 0 ? '' : `M${index + 0.5} ${plotHeight}v-${Math.ceil((plotHeight * count) / highest)}`,
      )
      .join('')
  const label = `Calls over time: ${calls.join(', ')}. Failed: ${failed.some(Boolean) ? failed.join(', ') : 'none'}.`
  return html`<svg
    viewBox="0 0 ${calls.length} ${plotHeight}"
    preserveAspectRatio="none"
    role="img"
    aria-label="${label}"
  >
    <path d="${bars(calls)}" />
    <path class="failed" d="${bars(failed)}" />
  </svg>`
}
