import { stripVTControlCharacters } from 'node:util'

/** A text in the terminal that is replaced in place. At the end, the last one stays visible below the command. */
export interface Screen extends Disposable {
  show(text: string): void
}

interface Terminal {
  readonly columns: number
  readonly rows: number
  write(text: string): unknown
}

const enter = '\u001b[?1049h\u001b[?25l'
const leave = '\u001b[?25h\u001b[?1049l'
const toStart = '\u001b[H'
const clearLine = '\u001b[K'
const clearBelow = '\u001b[J'

/** Uses the alternate screen of the terminal, so that the text may scroll out of view without leaving copies. */
export const openScreen = (terminal: Terminal): Screen => {
  let last: string | undefined
  const close = () => {
    process.off('exit', close)
    if (last !== undefined) terminal.write(leave + last)
    last = undefined
  }
  // A second Ctrl-C ends the process immediately.
  process.on('exit', close)
  return {
    show: (text) => {
      // A single write without clearing the screen first does not flicker.
      terminal.write((last === undefined ? enter : '') + toStart + frameOf(text, terminal) + clearBelow)
      last = text
    },
    [Symbol.dispose]: close,
  }
}

/** The first lines of the text, as far as they fit. Long lines take several rows. */
export const frameOf = (text: string, terminal: Pick<Terminal, 'columns' | 'rows'>): string => {
  const lines = text.trimEnd().split('\n')
  // Some pseudo-terminals report a size of 0.
  const columns = terminal.columns || 100
  let free = (terminal.rows || 24) - 1
  const end = lines.findIndex((line) => (free -= Math.max(Math.ceil(widthOf(line) / columns), 1)) < 0)
  const shown = end < 0 ? lines : [...lines.slice(0, end), '…']
  // After a full row, the cursor is still on its last character.
  return shown
    .map((line) => (line !== '' && widthOf(line) % columns === 0 ? line : line + clearLine))
    .join('\n')
}

const widthOf = (line: string): number => [...stripVTControlCharacters(line)].length
