import { lifecycleOf } from '@restate-preflight/core/host'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import type { Asked } from '../src/what-if/ask.ts'
import type { Question } from '../src/what-if/question.ts'
import { applyRules } from '../src/what-if/rules.ts'
import { type Asking, situationOf } from '../src/what-if/situation.ts'

/** The answer of the rules for a recording of this cluster, unless `asking` has earlier reads. */
export const answerFor = (
  builder: ClusterBuilder,
  question: Question,
  asking: Partial<Asking> = {},
): Asked => {
  const snapshot = builder.build()
  const situation = situationOf({
    snapshot,
    lifecycle: lifecycleOf(snapshot),
    danger: null,
    doubt: null,
    question,
    earlier: null,
    startedMs: Date.parse(snapshot.endedAt),
    hasWaited: false,
    ...asking,
  })
  return { ...applyRules(situation), situation }
}
