const format = new Intl.DateTimeFormat('en-US', {
  month: 'short',
  day: 'numeric',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
  timeZone: 'UTC',
})

/** `Jan 5, 12:30:00 UTC`. Pages use UTC, because the texts of findings and alerts and the logs of Restate do. */
export const utcTime = (at: string | number): string => `${format.format(new Date(at))} UTC`
