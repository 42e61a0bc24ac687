import { printable } from '@restate-preflight/reporters/formats'

/** The notices of a quiet run. They are printed when it is disposed, unless the run has passed. */
export interface HeldNotices extends Disposable {
  /** Call it before the report is printed. */
  settle(hasPassed: boolean): void
}

const printed = new Set<string>()
let held: Set<string> | undefined

/** Prints a notice about the setup to stderr. Each is printed once, because a command can connect several times. */
export const notify = (text: string): void => {
  if (held !== undefined) return void held.add(text)
  if (!printed.has(text)) process.stderr.write(`▲ ${printable(text)}\n`)
  printed.add(text)
}

/** With `-q`, a run that passes prints nothing, so that cron sends no mail. A notice may explain a run that does not pass. */
export const holdNotices = (isQuiet: boolean): HeldNotices => {
  if (isQuiet) held = new Set()
  const settle = (hasPassed: boolean): void => {
    const texts = held ?? []
    held = undefined
    if (hasPassed) return
    for (const text of texts) process.stderr.write(`▲ ${printable(text)}\n`)
  }
  return { settle, [Symbol.dispose]: () => settle(false) }
}
