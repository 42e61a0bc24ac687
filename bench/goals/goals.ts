/** A result of a benchmark. Lower is better. */
export interface Figure {
  readonly figure: string
  readonly value: number
  readonly goal: number
  /** The ratio of an earlier run. Lower it after an improvement. */
  readonly recorded?: number
}

/** Ratios of times vary by less than this between runs on an idle machine. */
const noise = 1.25

/** Prints each figure with its goal, and sets exit code 1 after a regression. */
export const printFigures = (...figures: readonly Figure[]): void => {
  for (const one of figures) {
    const { figure, value, goal, recorded } = one
    const verdict = isRegression(one) ? 'REGRESSION' : value <= goal ? 'goal met' : 'goal missed'
    const record = recorded === undefined ? '' : `, recorded: ${recorded}`
    console.log(
      `${verdict.padEnd(11)}  ${figure}: ${Number(value.toFixed(2))} (goal: at most ${goal}${record})`,
    )
  }
  if (figures.some(isRegression)) process.exitCode = 1
}

/** Whether a figure is clearly above its record, or misses a goal that its record meets. */
export const isRegression = ({ value, goal, recorded = goal }: Figure): boolean =>
  !(value <= recorded * noise) || (recorded <= goal && value > goal)
