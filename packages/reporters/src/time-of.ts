/** `Dec 12, 03:10` in UTC. */
export const timeOf = (instant: string): string => {
  minutes ??= new Intl.DateTimeFormat('en-US', {
    month: 'short',
    day: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
    timeZone: 'UTC',
  })
  return minutes.format(new Date(instant))
}

/** Intl takes long to load, and most commands do not need it. */
let minutes: Intl.DateTimeFormat | undefined
