import type { CheckOutcome, CheckResult } from '@restate-preflight/engine'
import type { Severity } from '@restate-preflight/core'
import type { ScreenMark } from './page.ts'

/** The symbol, word and color of each severity. */
export const severityMarks: Readonly<Record<Severity, ScreenMark>> = {
  critical: { glyph: '✗', word: 'CRITICAL', tone: 'bad' },
  high: { glyph: '✗', word: 'HIGH', tone: 'bad' },
  medium: { glyph: '▲', word: 'MEDIUM', tone: 'warning' },
  low: { glyph: '▲', word: 'LOW', tone: 'warning' },
  info: { glyph: '•', word: 'INFO', tone: 'notice' },
}

/** The same for outcomes without a finding. */
export const outcomeMarks: Readonly<Record<Exclude<CheckOutcome, 'finding'>, ScreenMark>> = {
  pass: { glyph: '✓', word: 'PASSED', tone: 'good' },
  error: { glyph: '!', word: 'ERROR', tone: 'bad' },
  unknown: { glyph: '?', word: 'UNKNOWN', tone: 'warning' },
  skipped: { glyph: '–', word: 'SKIPPED', tone: 'faint' },
}

/** The results under which checks are counted and listed. */
export const resultMarks: Readonly<Record<CheckResult, ScreenMark>> = {
  critical: { ...severityMarks.critical, word: 'critical' },
  high: { ...severityMarks.high, word: 'high' },
  medium: { ...severityMarks.medium, word: 'medium' },
  low: { ...severityMarks.low, word: 'low' },
  unknown: { ...outcomeMarks.unknown, word: 'unknown' },
  skipped: { ...outcomeMarks.skipped, word: 'skipped' },
  advisory: { glyph: '▲', word: 'advisory', tone: 'notice' },
  waived: { glyph: '▲', word: 'waived', tone: 'notice' },
  consequence: { glyph: '▲', word: 'consequence', tone: 'notice' },
  transient: { glyph: '•', word: 'transient', tone: 'notice' },
  note: { ...severityMarks.info, word: 'note' },
  passed: { ...outcomeMarks.pass, word: 'passed' },
}
