/** A result of a benchmark. Lower is better. */
export interface Figure extends Partial<Comparison> {
  readonly figure: string
  readonly value: number
  readonly goal?: number | undefined
  /** A difference that never counts, in the unit of the figure. Default 0. */
  readonly noise?: number
}

/** What this build and the earlier package have measured in the same run. */
export interface Comparison {
  readonly value: number
  /** Null if there was no earlier package, or it cannot do this. */
  readonly earlier: number | null
  /** The lowest of the rounds whose median is the value. Default: the value. */
  readonly best?: number
}

/** Within one run on an idle machine, times vary by less than this. */
const noiseFactor = 1.15

/** Prints each figure with the distance to its goal, and sets exit code 1 after a regression. A missed goal is not a failure. */
export const printFigures = (...figures: readonly Figure[]): void => {
  for (const figure of figures) console.log(describeFigure(figure))
  if (figures.some(isRegression)) process.exitCode = 1
}

export const describeFigure = (one: Figure): string => {
  const { figure, value, goal, earlier } = one
  const verdict = [
    isRegression(one) && 'REGRESSION',
    goal !== undefined && (value <= goal ? 'goal met' : 'goal missed'),
  ]
  const notes: string[] = []
  if (goal !== undefined) notes.push(describeDistance(value, goal))
  if (earlier != null) notes.push(`earlier package: ${round(earlier)}`)
  const line = `${verdict.filter(Boolean).join(', ').padEnd(11)}  ${figure}: ${round(value)}`
  return notes.length === 0 ? line : `${line} (${notes.join(', ')})`
}

/** Whether even the best round is clearly worse than the earlier package, or nothing was measured. */
export const isRegression = ({ value, best = value, earlier, noise = 0 }: Figure): boolean =>
  Number.isNaN(value) || (earlier != null && best > Math.max(earlier * noiseFactor, earlier + noise))

const describeDistance = (value: number, goal: number): string => {
  const distance = Math.abs(value - goal)
  const amount = goal === 0 ? round(distance) : `${Math.round((100 * distance) / goal)}%`
  return `${amount} ${value <= goal ? 'below' : 'above'} the goal of ${goal}`
}

const round = (value: number): number => Number(value.toFixed(2))
