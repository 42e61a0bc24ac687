import { printable } from '@restate-preflight/reporters/formats'

/** The notices of a quiet run. They are printed when it is disposed, unless the run has passed. */
export interface HeldNotices extends Disposable {
  /** Call it before the report is printed. */
  printUnlessPassed(hasPassed: boolean): void
}

const printed = new Set<string>()
let held: Set<string> | undefined

/** Prints a line to stderr. Each is printed once, because a command can connect several times, and `serve` reads its files repeatedly. */
export const printNotice = (line: string): void => {
  if (held !== undefined) return void held.add(line)
  if (!printed.has(line)) process.stderr.write(`${printable(line)}\n`)
  printed.add(line)
}

/** Prints a notice about the setup. */
export const notify = (text: string): void => printNotice(`▲ ${text}`)

const releaseNotices = (): void => {
  for (const line of held ?? []) {
    process.stderr.write(`${printable(line)}\n`)
    printed.add(line)
  }
  held = undefined
}

/**
 * With `-q`, a run that passes prints no notice, so that cron sends no mail. A notice may explain a run that does not pass.
 */
export const holdNotices = (isQuiet: boolean): HeldNotices => {
  let isSilenced = false
  if (isQuiet) held = new Set()
  return {
    printUnlessPassed: (hasPassed) => {
      isSilenced = hasPassed
      if (!hasPassed) releaseNotices()
    },
    [Symbol.dispose]: () => {
      if (isSilenced) held = undefined
      releaseNotices()
    },
  }
}
