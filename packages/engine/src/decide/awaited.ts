import { type ErrorRecord, nodeNames } from '@restate-preflight/core'
import { errorKind, overdueViews } from '@restate-preflight/core/host'
import type { JudgedPlan } from '../judge/judge.ts'
import { severityOf } from '../report/judged-check.ts'
import type { Situation } from './situation.ts'

/**
 * What a run waits for: starting nodes, missing leaders, checks that cannot pass or run until then, and admin nodes that may be about to
 * notice a broken connection.
 */
export const awaitedIn = ({
  snapshot,
  lifecycle,
  judged: checks,
  read,
  roundsStartedMs,
}: Situation): readonly string[] => {
  const late = overdueViews(snapshot, roundsStartedMs.at(-1) ?? read.startedMs, 'read').map(
    (key) => `${nodeNames(snapshot.nodes)(key)} to refresh its view of the nodes`,
  )
  if (!lifecycle.settling) return late
  const pending = checks.filter(isPending).map(({ planned }) => `${planned.check.id} to pass`)
  return [
    ...new Set([
      ...lifecycle.transitions,
      ...(pending.length > 0 ? lifecycle.waitsFor : []),
      ...pending,
      ...late,
    ]),
  ]
}

const isPending = ({ planned, judgements }: JudgedPlan): boolean =>
  judgements.some(({ outcome }) =>
    outcome.kind === 'finding'
      ? planned.check.transitional === true &&
        outcome.drafts.some((draft) => severityOf(planned, draft) !== 'info')
      : outcome.kind === 'unknown' && planned.required && isTemporary(outcome.error),
  )

/** Whether a node answered that it is not ready yet. If a node does not answer at all, waiting does not help. */
const isTemporary = (error: ErrorRecord): boolean => errorKind(error) === 'error-reply'
