import { facts } from '../../facts/facts.ts'
import type { FailingCalls } from '../../model/index.ts'
import { handlerHistory, isUsualPolling } from '../history.ts'
import { type Snapshot, valueOf } from '../../snapshot/snapshot.ts'
import { handlerKey } from '../handler-key.ts'
import { type CodeUnderTest, releasesIn } from './code-under-test.ts'
import { polls } from './classify.ts'
import { learnExpectations } from './expectations.ts'
import { withoutHealed } from './leftovers.ts'
import { limitsFor } from './limits.ts'

/** The entries of `facts.failingCalls` in which all calls poll, by the rule that classifies each call. */
export const pollingCalls = (
  snapshot: Snapshot,
  tested?: ReadonlyMap<string, CodeUnderTest>,
): readonly FailingCalls[] => {
  const retried = valueOf(snapshot, facts.failingCalls)?.filter(({ status }) => status === 'retrying') ?? []
  if (retried.length === 0) return []
  const { handlers = [], groups = [] } = valueOf(snapshot, facts.outcomes) ?? {}
  const [sumsOf, groupsOf] = [Map.groupBy(handlers, handlerKey), Map.groupBy(groups, handlerKey)]
  const releaseOf = releasesIn(snapshot, tested)
  return retried.filter((calls) => {
    const { service, handler, deployment, code, oldestSeconds } = calls
    const own = groupsOf.get(handlerKey(calls)) ?? []
    const limits = limitsFor(valueOf(snapshot, facts.outageLimits) ?? [], service, handler)
    const release = releaseOf(service)
    const expected = learnExpectations(withoutHealed(own, release), limits, release.releaseSeconds)
    const errors = own.flatMap(({ state, error, ...group }) =>
      state === 'retrying' && group.deployment === deployment && error?.code === code ? error : [],
    )
    if (errors.length > 0) return errors.every((error) => polls(error, oldestSeconds, expected))
    // Calls outside of a sample, and those of earlier releases, are in no group.
    return (
      polls({ code: code ?? undefined, status: 500 }, oldestSeconds, expected) ||
      isUsualPolling(calls, handlerHistory(sumsOf.get(handlerKey(calls)) ?? []))
    )
  })
}
