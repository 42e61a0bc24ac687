/** A result of a benchmark. Lower is better. */
export interface Figure {
  readonly figure: string
  readonly value: number
  /** Without one, the figure is only compared with `earlier`. */
  readonly goal?: number | undefined
  /** The ratio of an earlier run. Lower it after an improvement. */
  readonly recorded?: number
  /** The value of an earlier package in the same run, which alone decides about a regression; null if there was none. */
  readonly earlier?: number | null
}

/** Ratios of times vary by less than this between runs on an idle machine. */
const noise = 1.25
const noiseWithinRun = 1.15

/** Prints each figure with its goal, and sets exit code 1 after a regression. */
export const printFigures = (...figures: readonly Figure[]): void => {
  for (const one of figures) {
    const { figure, value, goal, recorded, earlier } = one
    const verdict = [
      isRegression(one) && 'REGRESSION',
      goal !== undefined && (value <= goal ? 'goal met' : 'goal missed'),
    ]
    const notes: string[] = []
    if (goal !== undefined) notes.push(`goal: at most ${goal}`)
    if (recorded !== undefined) notes.push(`recorded: ${recorded}`)
    if (earlier != null) notes.push(`earlier package: ${Number(earlier.toFixed(2))}`)
    const line = `${verdict.filter(Boolean).join(', ').padEnd(11)}  ${figure}: ${Number(value.toFixed(2))}`
    console.log(notes.length === 0 ? line : `${line} (${notes.join(', ')})`)
  }
  if (figures.some(isRegression)) process.exitCode = 1
}

/** Whether a figure is clearly above that of the earlier package or its record, or misses a goal that its record meets. */
export const isRegression = ({ value, goal = Infinity, recorded = goal, earlier }: Figure): boolean =>
  earlier === undefined
    ? !(value <= recorded * noise) || (recorded <= goal && value > goal)
    : !(value <= (earlier ?? value) * noiseWithinRun)
