/** Shows ages and waits as a distance from now. The tooltip of each `time` element has the time in the zone of the browser. */
export const showTimes = (root: ParentNode = document): void => {
  for (const time of root.querySelectorAll('time')) {
    const text = distanceOf(time) ?? time.textContent
    // Replacing an equal text would end a selection.
    if (time.textContent !== text) time.textContent = text
    time.title = localFormat.format(new Date(time.dateTime))
  }
}

const localFormat = new Intl.DateTimeFormat('en-US', {
  dateStyle: 'medium',
  timeStyle: 'long',
  hourCycle: 'h23',
})

const units = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'min'],
] as const

const distanceOf = ({ classList, dateTime }: HTMLTimeElement): string | null => {
  const ageMs = Date.now() - Date.parse(dateTime)
  if (classList.contains('wait')) return ageMs < 0 ? `in ${lengthOf(-ageMs)}` : 'due now'
  return classList.contains('age') ? `${lengthOf(ageMs)} ago` : null
}

const lengthOf = (ms: number): string => {
  const seconds = Math.max(Math.round(ms / 1_000), 0)
  const [size, unit] = units.find(([length]) => seconds >= 2 * length) ?? [1, 's']
  return `${Math.round(seconds / size)} ${unit}`
}
