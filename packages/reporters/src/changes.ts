import { formatUtcMinute } from '@restate-preflight/core/host'
import type { AuditChange, Report } from '@restate-preflight/engine'
import type { Tone } from './screen/style.ts'

/** The heading of a list of changes, or the sentence that there are none. */
export const changesTitle = ({ since, listed }: NonNullable<Report['changes']>): string =>
  listed.length === 0
    ? `Nothing has changed since the audit of ${formatUtcMinute(since)}.`
    : `Changes since the audit of ${formatUtcMinute(since)}:`

export const changeTones: Readonly<Record<AuditChange['kind'], Tone>> = {
  new: 'bad',
  resolved: 'good',
  waived: 'notice',
  'not checked': 'warning',
  changed: 'notice',
}
