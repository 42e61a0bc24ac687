import { counted, type Severity } from '@restate-preflight/core'
import { pluginOf } from '@restate-preflight/core/host'
import { hanging, padEnd, wrap } from './screen/layout.ts'
import { joinBlocks, pageOf } from './screen/page.ts'
import { printable } from './printable.ts'
import type { ReporterOptions } from './reporter.ts'

interface ListedCheck {
  readonly id: string
  readonly severity: Severity
  readonly summary: string
  readonly cost: string
}

/** `critical` is the longest severity. */
const severityWidth = 8
/** If less space remains next to the IDs, the sentence is shown below its ID. */
const narrowest = 45

/** The checks under their plugins. Outside of a terminal, a check stays on one line, for grep. */
export const checkListPretty = (
  checks: readonly ListedCheck[],
  options: ReporterOptions & { readonly isTerminal: boolean },
): string => {
  const { style, verbose, width } = pageOf(options)
  const blocks = [...Map.groupBy(printable(checks), ({ id }) => pluginOf(id))].map(([plugin, own]) => {
    const idWidth = Math.max(...own.map(({ id }) => id.length))
    const room = options.isTerminal ? width - idWidth - severityWidth - 6 : Infinity
    const lines = own.flatMap(({ id, severity, summary, cost }) => {
      const head = `  ${padEnd(id, idWidth)}  `
      const texts = (within: number): readonly string[] => [
        ...wrap(summary, within),
        ...(verbose ? wrap(cost, within).map(style.faint) : []),
      ]
      return room < narrowest
        ? [head + style.faint(severity), ...hanging('      ', texts(width - 6))]
        : hanging(`${head}${style.faint(padEnd(severity, severityWidth))}  `, texts(room))
    })
    return [`${style.strong(plugin)} · ${counted(own.length, 'check')}`, ...lines]
  })
  return blocks.length === 0 ? 'No check is selected.\n' : joinBlocks(blocks)
}
