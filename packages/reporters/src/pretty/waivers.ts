import { counted } from '@restate-preflight/core'
import type { Report, WaiversReport, WaiverState } from '@restate-preflight/engine'
import type { ReporterOptions } from '../reporter.ts'
import { wrap } from '../screen/layout.ts'
import {
  headline,
  joinBlocks,
  labelled,
  pageOf,
  type Block,
  type ScreenMark,
  type Page,
} from '../screen/page.ts'
import { printable } from '../printable.ts'

/** The waivers of a file for people, with their state, reason and expiry date. */
export const waiversPretty = (original: WaiversReport, options: ReporterOptions = {}): string => {
  const { file, entries } = printable(original)
  const page = pageOf(options)
  return joinBlocks([
    wrap(`${file} · ${counted(entries.length, 'waiver')}`, page.width).map(page.style.strong),
    ...entries.map((entry) => entryBlock(page, entry)),
  ])
}

/** Waivers that need attention: those that expire soon, have expired, are unused, are outgrown, or may have lost their cluster. */
export const waiverNotes = (page: Page, { waivers }: Report): Block =>
  (waivers?.entries ?? [])
    .filter(
      ({ state, wouldCover }) => wouldCover ?? ['expiring', 'expired', 'unused', 'outgrown'].includes(state),
    )
    .slice(0, maxNotes)
    .flatMap(({ id, because, wouldCover }) =>
      wrap(
        wouldCover ? `Waiver ${id} does not apply: ${because}. ${keepWaivers}` : `Waiver ${id}: ${because}.`,
        page.width,
      ),
    )

const maxNotes = 5

const keepWaivers =
  'If this cluster is meant, add the waiver again. With a name under `clusters` in the configuration, a cluster keeps its waivers when it is created again.'

const entryBlock = (page: Page, entry: WaiversReport['entries'][number]): Block => {
  const {
    id,
    state,
    because,
    check,
    cluster = 'all clusters',
    reason,
    owner,
    ticket,
    severity,
    maxMagnitude,
  } = entry
  const limits = [
    ...(severity === null ? [] : [`up to ${severity}`]),
    ...(maxMagnitude === null ? [] : [`up to magnitude ${maxMagnitude}`]),
  ]
  const who = [owner, ticket].filter((part) => part !== null)
  return [
    ...headline(page, marks[state], id, because),
    ...labelled(page, 'check', [check, ...limits].join(', ')),
    ...labelled(page, 'cluster', cluster),
    ...labelled(page, 'reason', `${reason}${who.length === 0 ? '' : ` (${who.join(', ')})`}`),
  ]
}

const marks: Readonly<Record<WaiverState, ScreenMark>> = {
  active: { glyph: '✓', word: 'ACTIVE', tone: 'good' },
  expiring: { glyph: '▲', word: 'EXPIRING', tone: 'warning' },
  expired: { glyph: '✗', word: 'EXPIRED', tone: 'bad' },
  outgrown: { glyph: '▲', word: 'OUTGROWN', tone: 'warning' },
  unused: { glyph: '▲', word: 'UNUSED', tone: 'warning' },
  'not-judged': { glyph: '?', word: 'NOT JUDGED', tone: 'notice' },
  elsewhere: { glyph: '–', word: 'ELSEWHERE', tone: 'faint' },
}
