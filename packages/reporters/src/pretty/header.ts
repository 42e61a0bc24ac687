import { type ClusterState, counted } from '@restate-preflight/core'
import type { StatusReport } from '@restate-preflight/engine'
import { isBefore } from '@restate-preflight/core/helpers'
import { wrap, wrapParts } from '../screen/layout.ts'
import { beside, textWidth, title, type Block, type ScreenMark, type Page } from '../screen/page.ts'

/** The result with the size of the cluster on the right, and the impact on callers below. */
export const headerLines = (
  page: Page,
  { cluster, run }: StatusReport,
  { glyph, tone }: Pick<ScreenMark, 'glyph' | 'tone'>,
  answer: string,
  effect: string,
): Block => {
  const cut = run.aborted ? ['The run was interrupted. The results are incomplete.'] : []
  const below = [effect, ...cut].join(' ').trim()
  const lines = [
    ...title(page, `${page.style[tone](glyph)} `, answer),
    ...(below === '' ? [] : wrap(below, textWidth(page) - 2).map((line) => `  ${line}`)),
  ]
  return [...beside(page, lines, sizeOf(cluster)), ...(page.verbose ? runLines(page, { cluster, run }) : [])]
}

/** `3 nodes · Restate 1.8.1`, as far as it is known. */
export const sizeOf = ({ nodes, versions }: StatusReport['cluster']): string => {
  // Older nodes register no version. The Admin API shows it only if one of them serves the request.
  const isOld = nodes.some(({ name, id, version }) => name !== null && /^N\d+$/.test(id) && version === null)
  const isUnnamed =
    isOld &&
    nodes.some(({ version }) => version !== null) &&
    !versions.some((version) => isBefore(version, '1.6'))
  const all = [...versions, ...(isUnnamed ? ['a version before 1.6'] : [])]
  return [
    ...(nodes.length === 0 ? [] : [counted(nodes.length, 'node')]),
    ...(all.length === 0 ? [] : [`Restate ${all.join(' and ')}`]),
  ].join(' · ')
}

/** The cluster, and the time and cost of the run. */
const runLines = (page: Page, { cluster, run }: Pick<StatusReport, 'cluster' | 'run'>): Block =>
  wrapParts(
    [
      `${cluster.lifecycle.state}: ${cluster.lifecycle.because}`,
      ...(cluster.fingerprint === null ? [] : [`fingerprint ${cluster.fingerprint}`]),
      `profile ${run.profile}`,
      `${run.startedAt} to ${run.endedAt}`,
      `${counted(run.rpcs, 'RPC')}, ${run.bytesReceived} bytes, ${Math.round(run.durationMs)} ms`,
    ],
    textWidth(page) - 2,
  ).map((line) => `  ${page.style.faint(line)}`)

const wrong = { glyph: '✗', tone: 'bad' } as const
const onTheWay = { glyph: '…', tone: 'notice' } as const

export const stateMarks: Readonly<Record<ClusterState, Pick<ScreenMark, 'glyph' | 'tone'>>> = {
  'not-examined': { glyph: '○', tone: 'notice' },
  'no-contact': wrong,
  split: wrong,
  unprovisioned: { glyph: '○', tone: 'notice' },
  provisioning: onTheWay,
  forming: onTheWay,
  bootstrapping: onTheWay,
  'metadata-unavailable': wrong,
  reconfiguring: onTheWay,
  degraded: { glyph: '▲', tone: 'warning' },
  serving: { glyph: '✓', tone: 'good' },
}
