import UPlot from 'uplot'
import { localTime } from './times.ts'

const height = 96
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

/** The chart of each element, and the data that it shows. */
const charts = new WeakMap<HTMLElement, { readonly chart: UPlot; readonly points: string }>()

/** Draws each `.chart` with the data in its attributes. */
export const drawCharts = (): void => {
  for (const element of document.querySelectorAll<HTMLElement>('.chart')) {
    const { points = '[[],[],[]]' } = element.dataset
    const drawn = charts.get(element)
    // A refresh of the page has replaced the value under the pointer with the latest one.
    const { left = -1, top = -1 } = drawn?.chart.over.matches(':hover') === true ? drawn.chart.cursor : {}
    if (drawn?.points === points && left < 0) continue
    const [times, values, texts] = JSON.parse(points) as [number[], number[], (string | null)[]]
    drawn?.chart.destroy()
    const chart = new UPlot(optionsOf(element, values, texts), [times, values], element)
    charts.set(element, { points, chart })
    // uPlot draws in a microtask.
    if (left >= 0) queueMicrotask(() => chart.setCursor({ left, top }))
  }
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
  return {
    width: element.clientWidth,
    height,
    // Otherwise, the last label of the time axis can be cut off.
    padding: [8, 18, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { y: { range: (_, __, max) => [0, max === 0 ? 1 : max * 1.15] } },
    axes: [
      { ...axis, size: 20, space: 60, values: timeLabels },
      {
        ...axis,
        size: 44,
        space: 24,
        ...(values.every((one) => Number.isInteger(one ?? 0)) && { incrs: wholeSteps }),
        grid: { stroke: line ?? '', width: 1 },
        values: (_, ticks) => ticks.map((value) => compact.format(value)),
      },
    ],
    series: [
      {},
      {
        stroke: lead ?? '',
        width: 1.5,
        fill: `color-mix(in srgb, ${lead} 14%, transparent)`,
        points: { show: false },
      },
    ],
    hooks: {
      // Shows the value at the pointer and its time, instead of the latest and the highest one.
      setCursor: [
        ({ cursor: { idx }, data: [times] }) => {
          if (value == null || note == null) return
          value.textContent = texts[idx ?? texts.length - 1] ?? 'no data'
          note.textContent = idx == null ? highest : localTime((times[idx] ?? 0) * 1_000)
        },
      ],
    },
  }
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
