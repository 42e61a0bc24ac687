import type { FindingDraft } from '../checks/check.ts'
import { compareSeverity } from '../checks/finding.ts'
import type { HandlerOutage, Outage } from './outage.ts'

/** The outages of handlers that have lasted long enough to count. */
export const lastingHandlerOutages = (outages: readonly Outage[]): readonly HandlerOutage[] =>
  outages.filter((outage): outage is HandlerOutage => outage.kind === 'handler' && outage.hasLasted)

/** Whether a finding names this outage as its consequence. One below `high` explains nothing, because it would let the run pass. */
export const explainsOutage = ({ severity, causes = [] }: FindingDraft, outage: Outage): boolean =>
  compareSeverity(severity, 'high') >= 0 && causes.some(({ problem }) => problem === outage.problem)
