/**
 * The one record of what went wrong. Everything that shows a start, an end or a title of a problem takes it from here.
 * @packageDocumentation
 */

import { instantOf } from '@restate-preflight/core/host'
import type { Period, PeriodKind } from './period.ts'

/** An outage or a finding, from its start to its end. If it returns, that is another problem with the same key. */
export interface Problem {
  /** It also counts as an outage if no node answers. */
  readonly kind: 'outage' | 'finding'
  /** An `outageKey`, `noContactKey`, or one of the `subjectsOf` a finding. */
  readonly key: string
  /** Empty for a finding that does not count, or that only names an outage. */
  readonly title: string
  /** The first bad call if the cluster shows it, or else the first run that showed the problem. */
  readonly since: string
  /** The last run that showed it. */
  readonly lastSeenAt: string
  /** The first run that showed its end; null if there is none. */
  readonly until: string | null
}

export const noContactKey = 'no-contact'

/** The kinds of periods that `listProblems` needs. */
export const problemKinds: readonly PeriodKind[] = ['outage', 'cluster', 'finding']

/** The problems among these periods, the earliest first. */
export const listProblems = (periods: readonly Period[]): readonly Problem[] =>
  periods
    .toSorted((a, b) => a.began - b.began)
    .flatMap((period): Problem | [] => {
      const { kind, subject, value, label } = period
      if (kind === 'outage' || kind === 'finding')
        return { kind, key: subject, title: label, ...readTimes(period) }
      if (kind !== 'cluster' || value !== 'no-contact') return []
      return { kind: 'outage', key: noContactKey, title: 'no node answers', ...readTimes(period) }
    })

const readTimes = ({ began, until, ended }: Period): Pick<Problem, 'since' | 'lastSeenAt' | 'until'> => ({
  since: instantOf(began),
  lastSeenAt: instantOf(until),
  until: ended === null ? null : instantOf(ended),
})
