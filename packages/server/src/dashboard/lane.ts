import type { ClusterState, NodeState } from '@restate-preflight/core'
import { findLatest, formatTime } from '@restate-preflight/core/host'
import { breakable, html, type Markup, nodeMark, stateMarks } from '@restate-preflight/reporters/page'
import type { Availability } from '../availability.ts'
import type { Past, PastOutage, StatePeriod } from '../timeline.ts'

/** The width of a bar in the units of its drawing. */
const width = 1_000
/** A short outage remains visible in a long time. */
const minWidth = 4

/** A part of a bar. Later ones cover earlier ones. */
export interface LaneSegment {
  readonly tone: string
  readonly text: string
  readonly since: string
  readonly until: string
}

/** The end of a bar: the last run, or the present if runs have stopped. */
export const findBarEnd = ({ until, pauses }: Past): string =>
  findLatest([until, pauses.at(-1)?.until ?? until]) ?? until

/** The states of the cluster, or of a node, over time as a bar. `withServices` adds the outages of services, if they have no bars of their own. */
export const lane = (
  label: string,
  node: string | null,
  past: Past,
  { withServices = false } = {},
): Markup => {
  const own = past.states.filter((period) => period.node === node).map(segmentOf)
  // Red is left to the times that lower the availability.
  const failed =
    node === null
      ? past.failures.map((failure) => ({ ...failure, tone: 'warning', text: 'checks failed' }))
      : []
  const outages =
    node === null ? past.outages.filter((one) => withServices || !one.isOfServices).map(outageSegment) : []
  // Drawn later, problems are not covered by the states around them. The history continues a state through a time without data.
  const ordered = [
    ...own.filter(({ tone }) => tone === 'good'),
    ...failed,
    ...own.filter(({ tone }) => tone !== 'good'),
    ...outages,
    ...withoutData(node, past),
  ]
  const words = own.slice(-3).map(({ text, since }) => `${text} since ${formatTime(since, 'hh:mm')} UTC`)
  const failure = (outages.length > 0 ? outages : failed).slice(-1).map((one) => `; ${segmentText(one)}`)
  return bar(`${label}: ${words.join(', then ') || 'unknown'}${failure.join('')}`, ordered, past)
}

/** The name in front of a bar, with its own availability if that differs between the bars. */
export const laneLabel = (label: string, own?: Availability): Markup =>
  html`<span title="${label}"
    >${breakable(label)}${own === undefined ? null : html` <small class="faint">${own.percent}% available</small>`}</span
  >`

export const outageSegment = ({ problem, since, until }: PastOutage): LaneSegment => ({
  tone: 'bad',
  text: problem,
  since,
  until,
})

/** A segment for screen readers. */
export const segmentText = ({ text, since }: LaneSegment): string =>
  `${text} at ${formatTime(since, 'hh:mm')} UTC`

/** Draws segments on the time of `past`. */
export const bar = (description: string, segments: readonly LaneSegment[], past: Past): Markup => {
  const start = Date.parse(past.from)
  const length = Math.max(Date.parse(findBarEnd(past)) - start, 1)
  const x = (instant: string) => (width * Math.max(Date.parse(instant) - start, 0)) / length
  return html`<svg
    class="lane"
    viewBox="0 0 ${width} 1"
    preserveAspectRatio="none"
    role="img"
    aria-label="${description}"
  >
    ${segments.map(({ tone, text, since, until }) => {
      const begin = Math.min(x(since), width - minWidth)
      return html`<rect
        class="${tone}"
        x="${begin.toFixed(1)}"
        width="${Math.max(x(until) - begin, minWidth).toFixed(1)}"
        height="1"
        data-text="${text}"
        data-since="${since}"
        data-until="${until}"
      ></rect>`
    })}
  </svg>`
}

const segmentOf = ({ node, state, since, until, lastSeenAt }: StatePeriod): LaneSegment => ({
  tone: node === null ? stateMarks[state as ClusterState].tone : nodeMark({ state: state as NodeState }).tone,
  text: state,
  since,
  // A node that is missing in later runs is unknown since then.
  until: until ?? lastSeenAt,
})

/** The times without runs, and for a node, those in which no node answered. */
export const withoutData = (node: string | null, { states, pauses }: Past): readonly LaneSegment[] => [
  ...states
    .filter((period) => node !== null && period.node === null && period.state === 'no-contact')
    .map((period) => ({ ...segmentOf(period), tone: 'no-data', text: 'no data: no node answered' })),
  ...pauses.map((pause) => ({ ...pause, tone: 'no-data', text: 'no data: not checked' })),
]
