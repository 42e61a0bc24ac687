import type { Finding } from '@restate-preflight/core'
import { compareSeverity, isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { severityMarks } from './screen/marks.ts'
import type { ScreenMark } from './screen/page.ts'

/** A status report has no findings. */
export type WithFindings = Partial<Pick<Report, 'checks' | 'findings'>>

type Mark = Pick<ScreenMark, 'glyph' | 'tone'>

/** The findings about the metadata store, the most severe first. One that is grouped under a cause counts if its cause does. */
export const findStoreFindings = ({ checks = [], findings = [] }: WithFindings): readonly Finding[] => {
  const tagged = new Set(checks.filter(({ tags }) => tags?.includes('metadata')).map(({ id }) => id))
  const counted = new Set(findings.filter(isCounted).map(({ id }) => id))
  return findings
    .filter(({ check }) => tagged.has(check))
    .filter((one) => counted.has(one.causedBy ?? one.id) && isCounted({ ...one, causedBy: null }))
    .toSorted((a, b) => compareSeverity(b.severity, a.severity))
}

/** The mark of the state of the store, or that of its worst finding if that is more severe. */
export const markStore = (state: Mark, report: WithFindings): Mark => {
  const [worst] = findStoreFindings(report)
  const mark = worst && severityMarks[worst.severity]
  return mark && tones.indexOf(mark.tone) > tones.indexOf(state.tone) ? mark : state
}

const tones: readonly Mark['tone'][] = ['good', 'notice', 'warning', 'bad']
