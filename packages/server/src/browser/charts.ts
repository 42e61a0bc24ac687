import UPlot from 'uplot'
import { utcTime } from '../utc-time.ts'

/** The format of a label by the distance between two labels in seconds. */
const timeLabels = [
  [86_400, '{MMM} {D}'],
  [60, '{HH}:{mm}'],
  [0, '{HH}:{mm}:{ss}'],
]
/** The distances between the labels of a count. */
const wholeSteps = Array.from({ length: 16 }, (_, power) =>
  [1, 2, 5].map((step) => step * 10 ** power),
).flat()
const compact = new Intl.NumberFormat('en-US', { notation: 'compact' })

interface ChartAxis {
  readonly range?: [from: number, until: number]
  readonly marks?: readonly Mark[]
  readonly outages?: readonly Band[]
  readonly highest?: number
}

type Band = readonly [since: number, until: number]

type Mark = readonly [at: number, text: string]

/** The chart of each element, and the data that it shows. */
const charts = new WeakMap<HTMLElement, { readonly chart: UPlot; readonly data: string }>()

/** Draws each `.chart` with the data in its attributes. */
export const drawCharts = (): void => {
  for (const element of document.querySelectorAll<HTMLElement>('.chart')) {
    const { points = '[[],[],[]]', axis = '' } = element.dataset
    const drawn = charts.get(element)
    // A refresh of the page has replaced the value under the pointer with the latest one.
    const hasCursor = (drawn?.chart.cursor.left ?? -1) >= 0
    if (drawn?.data === points + axis && !hasCursor) continue
    const [times, values, texts] = JSON.parse(points) as [number[], number[], (string | null)[]]
    drawn?.chart.destroy()
    const chart = new UPlot(optionsOf(element, values, texts), [times, values], element)
    charts.set(element, { data: points + axis, chart })
    // uPlot draws in a microtask.
    if (hasCursor) queueMicrotask(() => followPointer(chart))
  }
}

/** `:hover` does not match an element that an update has just drawn or moved. */
let pointer = { x: -1, y: -1 }
document.addEventListener('pointermove', ({ clientX, clientY }) => (pointer = { x: clientX, y: clientY }))

const followPointer = (chart: UPlot): void => {
  const { x, y, width, height } = chart.over.getBoundingClientRect()
  const [left, top] = [pointer.x - x, pointer.y - y]
  // The position of the pointer is rounded.
  if (left > -1 && left <= width && top >= 0 && top <= height)
    chart.setCursor({ left: Math.max(left, 0), top })
}

const optionsOf = (
  element: HTMLElement,
  values: readonly (number | null)[],
  texts: readonly (string | null)[],
): UPlot.Options => {
  const style = getComputedStyle(element)
  const [ink, line, lead] = ['--faint', '--line', '--lead'].map((name) => style.getPropertyValue(name))
  const axis: UPlot.Axis = {
    stroke: ink ?? '',
    font: `11px ${style.fontFamily}`,
    grid: { show: false },
    ticks: { show: false },
  }
  const [value, note] = ['strong', '.peak'].map((part) => element.closest('figure')?.querySelector(part))
  const highest = note?.textContent ?? ''
  const {
    range,
    marks = [],
    outages = [],
    highest: top = Math.max(...values.map(Number)),
  } = JSON.parse(element.dataset['axis'] ?? '{}') as ChartAxis
  const [divisor, suffix] = scaleOf(element.dataset['unit'], top)
  return {
    width: element.clientWidth,
    height: element.clientHeight,
    // Otherwise, the last label of the time axis can be cut off.
    padding: [range === undefined ? 8 : 20, 18, 0, 0],
    tzDate: (seconds) => UPlot.tzDate(new Date(seconds * 1_000), 'Etc/UTC'),
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: range === undefined ? {} : { range: () => range },
      y: { range: () => [0, top > 0 ? top * 1.15 : 1] },
    },
    axes: [
      { ...axis, size: 20, space: 60, values: timeLabels },
      {
        ...axis,
        size: suffix.length > 1 ? 56 : 44,
        space: 24,
        ...(values.every((one) => Number.isInteger(one ?? 0)) && {
          incrs: wholeSteps.map((step) => step * divisor),
        }),
        grid: { stroke: line ?? '', width: 1 },
        values: (_, ticks) => ticks.map((value) => compact.format(value / divisor) + suffix),
      },
    ],
    series: [
      {},
      {
        stroke: lead ?? '',
        width: 1.5,
        fill: `color-mix(in srgb, ${lead} 14%, transparent)`,
        // Without dots, a single value would be invisible.
        points: { show: range !== undefined && values.length <= 20, size: 4, fill: lead ?? '' },
      },
    ],
    hooks: {
      drawClear: [(chart) => drawOutages(chart, outages, style)],
      draw: [(chart) => drawMarks(chart, marks, style), (chart) => drawZone(chart, style)],
      // Shows the value at the pointer and its time, instead of the latest and the highest one.
      setCursor: [
        ({ cursor: { idx }, data: [times] }) => {
          if (value == null || note == null) return
          value.textContent = (idx == null ? element.dataset['latest'] : texts[idx]) ?? 'no data'
          note.textContent = idx == null ? highest : utcTime((times[idx] ?? 0) * 1_000)
        },
      ],
    },
  }
}

const durationUnits = [
  [3_600_000, ' h'],
  [60_000, ' min'],
  [1_000, ' s'],
] as const

/** The unit in which an axis shows values up to `highest`. */
const scaleOf = (unit: string | undefined, highest: number): readonly [divisor: number, suffix: string] =>
  unit === 'milliseconds'
    ? (durationUnits.find(([size]) => highest >= 2 * size) ?? [1, ' ms'])
    : [1, unit === 'percent' ? '%' : '']

/** Names the zone of the time axis, in the corner that the two axes leave free. */
const drawZone = ({ ctx }: UPlot, style: CSSStyleDeclaration): void => {
  ctx.save()
  ctx.fillStyle = style.getPropertyValue('--faint')
  ctx.font = `${9 * devicePixelRatio}px ${style.fontFamily}`
  ctx.textAlign = 'left'
  ctx.textBaseline = 'bottom'
  ctx.fillText('UTC', 0, ctx.canvas.height - 5 * devicePixelRatio)
  ctx.restore()
}

/** Each outage is a band behind the line. A short one remains visible in a long time. */
const drawOutages = (chart: UPlot, outages: readonly Band[], style: CSSStyleDeclaration): void => {
  const { ctx, bbox } = chart
  const { min = 0, max = 0 } = chart.scales['x'] ?? {}
  const bands = new Path2D()
  for (const [since, until] of outages.filter(([since, until]) => until >= min && since <= max)) {
    const [left, right] = [
      chart.valToPos(Math.max(since, min), 'x', true),
      chart.valToPos(Math.min(until, max), 'x', true),
    ]
    bands.rect(left, bbox.top, Math.max(right - left, 2 * devicePixelRatio), bbox.height)
  }
  ctx.save()
  ctx.fillStyle = `color-mix(in srgb, ${style.getPropertyValue('--bad')} 20%, transparent)`
  ctx.fill(bands)
  ctx.restore()
}

/** The marks are the newest first. A label that would run into a newer one is left out. */
const drawMarks = (chart: UPlot, marks: readonly Mark[], style: CSSStyleDeclaration): void => {
  const { ctx, bbox } = chart
  const pixel = devicePixelRatio
  ctx.save()
  ctx.strokeStyle = ctx.fillStyle = style.getPropertyValue('--ink')
  ctx.lineWidth = pixel
  ctx.font = `${11 * pixel}px ${style.fontFamily}`
  ctx.textAlign = 'left'
  ctx.textBaseline = 'bottom'
  ctx.setLineDash([3 * pixel, 3 * pixel])
  let taken = Infinity
  for (const [at, text] of marks) {
    const x = Math.round(chart.valToPos(at, 'x', true))
    ctx.stroke(new Path2D(`M${x + 0.5} ${bbox.top}v${bbox.height}`))
    const { width } = ctx.measureText(text)
    const left = Math.min(Math.max(x - width / 2, bbox.left), ctx.canvas.width - width)
    if (left + width > taken) continue
    ctx.fillText(text, left, bbox.top - 2 * pixel)
    taken = left - 6 * pixel
  }
  ctx.restore()
}

// The colors and the width are fixed when a chart is drawn.
const redraw = (): void => {
  for (const element of document.querySelectorAll<HTMLElement>('.chart')) {
    charts.get(element)?.chart.destroy()
    charts.delete(element)
  }
  drawCharts()
}
window.addEventListener('resize', redraw)
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw)
