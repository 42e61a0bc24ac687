import type { FindingDraft, Outage } from '@restate-preflight/core'
import { compareSeverity, isAboutServices } from '@restate-preflight/core/host'
import type { FoundDraft } from './judge.ts'

/**
 * Leaves out the findings that only show an outage, if another finding explains it. A finding must name the outage of a handler. For all
 * other outages, any severe finding about the nodes leads to the cause sooner than the outage alone.
 */
export const withoutExplained = <Found extends FoundDraft>(all: readonly Found[]): readonly Found[] => {
  if (all.every(({ draft }) => draft.shows === undefined)) return all
  const others = all.filter(({ draft }) => draft.shows === undefined)
  const isAboutNodes = ({ planned, draft }: Found): boolean =>
    compareSeverity(draft.severity, 'high') >= 0 && !isAboutServices(planned.check)
  const isExplained = (outage: Outage): boolean =>
    others.some(
      (found) => explainsOutage(found.draft, outage) || (outage.kind !== 'handler' && isAboutNodes(found)),
    )
  return all.filter(({ draft }) => draft.shows?.every(isExplained) !== true)
}

/** Whether a finding names this outage as its consequence. One below `high` explains nothing, because it would let the run pass. */
export const explainsOutage = ({ severity, causes = [] }: FindingDraft, outage: Outage): boolean =>
  compareSeverity(severity, 'high') >= 0 && causes.some(({ problem }) => problem === outage.problem)
