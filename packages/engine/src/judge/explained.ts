import type { FindingDraft, Outage, Severity } from '@restate-preflight/core'
import { compareSeverity, isAboutServices, isCounted, isCustomCheck } from '@restate-preflight/core/host'
import type { FoundDraft } from './judge.ts'
import { outageIdentity } from './outage-identity.ts'
import { severityOf } from './judged-check.ts'

/**
 * Leaves out the findings that only show an outage, if another finding explains it. A finding explains the outages that it names. Any severe
 * finding about the nodes also leads to the cause sooner than the outage alone, but only if it is certain to affect the result.
 */
export const withoutExplained = <Found extends FoundDraft>(all: readonly Found[]): readonly Found[] => {
  if (all.every(({ draft }) => draft.shows === undefined)) return all
  const severe = all.filter(({ draft }) => draft.shows === undefined && isSevere(draft.severity))
  const hasFaultOfNodes = severe.some(isBindingFaultOfNodes)
  const isExplained = (outage: Outage): boolean =>
    (outage.kind !== 'handler' && hasFaultOfNodes) ||
    severe.some(
      ({ planned: { check }, draft }) =>
        mayReplace(check.id, outage) &&
        (explainsOutage(draft, outage) || check.explainsOutages?.includes(outage.because) === true),
    )
  return all.filter(({ draft }) => draft.shows?.every(isExplained) !== true)
}

/** The finding of a handler has its error and the rollback, and gives `services` its grade. */
const mayReplace = (check: string, { kind }: Outage): boolean => kind !== 'handler' || !isCustomCheck(check)

const isBindingFaultOfNodes = ({ planned, draft }: FoundDraft): boolean => {
  if (isAboutServices(planned.check) || planned.mayBeWaived?.(draft) === true) return false
  const severity = severityOf(planned, draft)
  return isSevere(severity) && isCounted({ severity, advisory: planned.advisory })
}

const isSevere = (severity: Severity): boolean => compareSeverity(severity, 'high') >= 0

/** Whether a finding names this outage as its consequence. One below `high` explains nothing, because it would let the run pass. */
export const explainsOutage = ({ severity, causes = [] }: FindingDraft, outage: Outage): boolean =>
  isSevere(severity) && causes.some((cause) => outageIdentity(cause) === outageIdentity(outage))
