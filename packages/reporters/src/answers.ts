import type { CanIReport } from '@restate-preflight/engine'
import type { CiResult } from './ci.ts'
import type { Tone } from './pretty/style.ts'

export const answers: Readonly<Record<CanIReport['answer'], { glyph: string; word: string; tone: Tone }>> = {
  yes: { glyph: '✓', word: 'Yes', tone: 'good' },
  no: { glyph: '✗', word: 'No', tone: 'bad' },
  'not-now': { glyph: '…', word: 'Not now', tone: 'notice' },
  unknown: { glyph: '?', word: 'Unknown', tone: 'warning' },
}

type Answered = Pick<CanIReport, 'answer' | 'because' | 'nextSteps' | 'takenAt'> & { readonly step: string }

const results = { yes: 'passed', no: 'failed', 'not-now': 'failed', unknown: 'inconclusive' } as const

/** Any answer of `can-i` for the CI formats. An answer holds for one moment, so it has no duration. */
export const answerForCi = (
  { step, answer, because, nextSteps, takenAt }: Answered,
  details: readonly string[],
): CiResult => ({
  command: `can-i ${step.replace('-', ' ')}`,
  result: results[answer],
  headline: `${answers[answer].word}: ${because}`,
  details,
  cases: [],
  nextSteps,
  startedAt: takenAt,
  durationMs: 0,
})
