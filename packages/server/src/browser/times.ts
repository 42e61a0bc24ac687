const format = new Intl.DateTimeFormat('en-US', {
  month: 'short',
  day: 'numeric',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
})

/** A time in the time zone of the browser. */
export const localTime = (at: string | number): string => format.format(new Date(at))

/** Shows each `time` element as local time or as a distance from now. Its tooltip has the time in UTC, as logs have it. */
export const showTimes = (): void => {
  for (const time of document.querySelectorAll('time')) {
    const text = textOf(time)
    // Replacing an equal text would end a selection.
    if (time.textContent !== text) time.textContent = text
    time.title = time.dateTime
  }
}

const units = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'min'],
] as const

const textOf = ({ classList, dateTime }: HTMLTimeElement): string => {
  const ageMs = Date.now() - Date.parse(dateTime)
  if (classList.contains('wait')) return ageMs < 0 ? `in ${lengthOf(-ageMs)}` : 'due now'
  return classList.contains('age') ? `${lengthOf(ageMs)} ago` : localTime(dateTime)
}

const lengthOf = (ms: number): string => {
  const seconds = Math.max(Math.round(ms / 1_000), 0)
  const [size, unit] = units.find(([length]) => seconds >= 2 * length) ?? [1, 's']
  return `${Math.round(seconds / size)} ${unit}`
}
