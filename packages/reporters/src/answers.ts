import type { Action, Answer } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'
import type { CiResult } from './ci.ts'
import type { Tone } from './screen/style.ts'

export const answers: Readonly<Record<Answer, { glyph: string; word: string; tone: Tone }>> = {
  yes: { glyph: '✓', word: 'Yes', tone: 'good' },
  no: { glyph: '✗', word: 'No', tone: 'bad' },
  'not-now': { glyph: '…', word: 'Not now', tone: 'notice' },
  unknown: { glyph: '?', word: 'Unknown', tone: 'warning' },
}

interface Answered {
  readonly step: string
  readonly answer: Answer
  readonly because: string
  readonly nextSteps: readonly Action[]
  readonly takenAt: Instant
}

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
