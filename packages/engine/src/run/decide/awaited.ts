import { type ErrorRecord, type Lifecycle, nodeNames } from '@restate-preflight/core'
import { errorKind, handlerKey, isAboutServices } from '@restate-preflight/core/host'
import { isNotKnownYet } from '../confirm/rechecks.ts'
import type { JudgedPlan } from '../../judge/judge.ts'
import { severityOf } from '../../judge/judged-check.ts'
import { overdueViews } from '../overdue-views.ts'
import type { RunSituation } from './situation.ts'

/**
 * What a run waits for: starting nodes, missing leaders, checks that cannot pass or run until then, admin nodes that may be about to
 * notice a broken connection, and handlers that have just begun to fail.
 */
export const awaitedIn = ({
  snapshot,
  lifecycle,
  judged: checks,
  read,
  roundsStartedMs,
}: RunSituation): readonly string[] => {
  const late = overdueViews(snapshot, roundsStartedMs.at(-1) ?? read.startedMs, 'read').map(
    (key) => `${nodeNames(snapshot.nodes)(key)} to refresh its view of the nodes`,
  )
  const young = youngOutages(lifecycle, checks)
  if (!lifecycle.settling) return [...late, ...young]
  const pending = checks.filter(isPending).map(({ planned }) => `${planned.check.id} to pass`)
  return [
    ...new Set([
      ...lifecycle.transitions,
      ...(pending.length > 0 ? lifecycle.waitsFor : []),
      ...pending,
      ...late,
      ...young,
    ]),
  ]
}

/** The checks that need what a node finds out by itself soon after its start. */
export const notKnownYet = ({ judged }: RunSituation): readonly string[] =>
  judged
    .filter(({ judgements }) => judgements.some(isNotKnownYet))
    .map(({ planned }) => `${planned.check.id} to have a result`)

/** If findings about services do not count, the result does not depend on how these outages end. */
const youngOutages = ({ outages }: Lifecycle, checks: readonly JudgedPlan[]): readonly string[] =>
  checks.some(({ planned }) => planned.advisory !== true && isAboutServices(planned.check))
    ? outages.flatMap((outage) =>
        outage.kind === 'handler' && !outage.hasLasted
          ? `calls to ${handlerKey(outage)} to succeed again`
          : [],
      )
    : []

const isPending = ({ planned, judgements }: JudgedPlan): boolean =>
  judgements.some(({ outcome }) =>
    outcome.kind === 'finding'
      ? planned.check.transitional === true &&
        outcome.drafts.some((draft) => severityOf(planned, draft) !== 'info')
      : outcome.kind === 'unknown' && planned.required && isTemporary(outcome.error),
  )

/** Whether a node answered that it is not ready yet. If a node does not answer at all, waiting does not help. */
const isTemporary = (error: ErrorRecord): boolean => errorKind(error) === 'error-reply'
