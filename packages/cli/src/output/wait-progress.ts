import type { waitPendingLine, waitStepLines, waitStepText } from '@restate-preflight/reporters'
import type { WaitProgress } from '@restate-preflight/engine'
import type { StreamTraits } from './streams.ts'

/** Progress on stderr while a command waits for a cluster. */
export interface ShownWait extends Disposable {
  show(progress: WaitProgress): void
}

/** Formats the steps. Passed as a parameter, because the reporters are loaded only when needed. */
interface StepTexts {
  readonly waitPendingLine: typeof waitPendingLine
  readonly waitStepLines: typeof waitStepLines
  readonly waitStepText: typeof waitStepText
}

/** In a terminal, shows all changes and a status line below them. Otherwise, prints a line for each change. */
export const showWait = (
  { isTerminal, width }: StreamTraits,
  { waitPendingLine, waitStepLines, waitStepText }: StepTexts,
  quiet: boolean,
  write: (text: string) => void = (text) => process.stderr.write(text),
): ShownWait => {
  if (quiet) return { show: () => {}, [Symbol.dispose]: () => {} }
  let last: WaitProgress | undefined
  let lastMs = 0
  let shownText = ''
  const wipe = () => {
    if (isTerminal) write('\r\u001b[2K')
  }
  const draw = () => {
    if (!isTerminal || last === undefined) return
    const sinceMs = performance.now() - lastMs
    const text = waitPendingLine(last.step, {
      afterMs: last.step.afterMs + sinceMs,
      unchangedMs: last.unchangedMs + sinceMs,
      holds: last.heldMs !== null,
    })
    write(`\r\u001b[2K${text.slice(0, width - 1)}`)
  }
  const timer = isTerminal ? setInterval(draw, 100) : undefined
  timer?.unref()
  return {
    show: (progress) => {
      last = progress
      lastMs = performance.now()
      wipe()
      const { step } = progress
      const text = `${step.state} ${waitStepText(step)}`
      // Some changes do not affect the text.
      if (text !== shownText) {
        write(`${waitStepLines(step, isTerminal ? width : undefined).join('\n')}\n`)
      }
      shownText = text
      draw()
    },
    [Symbol.dispose]: () => {
      clearInterval(timer)
      wipe()
    },
  }
}
