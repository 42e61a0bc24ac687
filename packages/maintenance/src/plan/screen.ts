import { counted } from '@restate-preflight/core'
import { describeComparison } from '@restate-preflight/engine'
import type { ReporterOptions } from '@restate-preflight/reporters'
import {
  type Block,
  hanging,
  joinBlocks,
  padEnd,
  type Page,
  pageOf,
  printable,
  stepsBlock,
  textWidth,
  title,
  wrap,
} from '@restate-preflight/reporters/parts'
import type { PlannedNode } from './rolling-plan.ts'
import type { PlanReport } from './plan-report.ts'

/** A plan for people: the order of the nodes, or how far it has come. */
export const planPretty = (original: PlanReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const { nodes, done, stoppedBy, comparedWith, nextSteps, to } = report
  const notes =
    comparedWith === undefined ? report.notes : [...report.notes, describeComparison(comparedWith)]
  const verb = to === null ? 'restart' : 'upgrade'
  const sentences = notes.flatMap((note) =>
    notes.length === 1 ? wrap(note, textWidth(page)) : hanging('• ', wrap(note, textWidth(page) - 2)),
  )
  if (stoppedBy !== null)
    return joinBlocks([
      [
        ...title(page, `${page.style.bad('✗')} `, `Stopped: ${stoppedBy}.`),
        ...(done.length === 0 ? [] : [`  ${counted(done.length, 'node')} done, ${nodes.length} left.`]),
      ],
      sentences,
      stepsBlock(page, nextSteps),
    ])
  if (nodes.length === 0)
    return joinBlocks([
      title(
        page,
        `${page.style.good('✓')} `,
        done.length > 0
          ? `Complete: ${counted(done.length, 'node')} ${to === null ? 'restarted' : `upgraded to ${to}`}.`
          : to === null
            ? 'Nothing to do: there are no nodes.'
            : `Nothing to do: all nodes run ${to}.`,
      ),
      sentences,
    ])
  return joinBlocks([
    [
      page.style.strong(
        `To ${verb} the cluster${to === null ? '' : ` to ${to}`}, ${verb} one node at a time, in this order:`,
      ),
    ],
    nodeLines(page, nodes),
    sentences,
    stepsBlock(page, nextSteps),
  ])
}

const nodeLines = (page: Page, nodes: readonly PlannedNode[]): Block => {
  const names = nodes.map(({ id, name }) => (name === null ? id : `${name} (${id})`))
  const width = Math.max(...names.map(({ length }) => length))
  return nodes.flatMap((node, index) =>
    hanging(
      `${String(index + 1).padStart(3)}. ${padEnd(names[index] ?? '', width)}  `,
      wrap(effectOf(node), Math.max(20, page.width - width - 7)).map(page.style.faint),
    ),
  )
}

/** `leads 3 partitions, and the metadata store` */
const effectOf = ({ leads, leadsMetadata }: PlannedNode): string => {
  const moving = leads === 0 ? 'leads no partition' : `leads ${counted(leads, 'partition')}`
  return leadsMetadata ? `${moving}, and the metadata store` : moving
}
