import type { Finding } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import type { Asked } from '../src/can-i/ask.ts'
import type { RuleAnswer, Question } from '../src/question/question.ts'
import { applyRules, rules } from '../src/can-i/rules.ts'
import { type Asking, situationOf } from '../src/question/situation.ts'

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
    evidence: { ban: null, gaps: [] },
    question,
    earlier: null,
    startedMs: Date.parse(snapshot.endedAt),
    hasWaited: false,
    ...asking,
  })
  return { ...applyRules(situation), situation }
}

/** A reading in which these checks forbid restarts. */
export const bannedBy = (...checks: readonly string[]): Pick<Asking, 'evidence'> => {
  const finding = { summary: 'A value is damaged', actions: [], targets: [], confirmation: 'confirmed' }
  const ban = {
    finding: finding as unknown as Finding,
    checks,
    unwaived: checks,
    keys: [],
    isConfirmed: true,
  }
  return { evidence: { ban, gaps: [] } }
}

/** A reading in which a check that can forbid restarts has no result. */
export const withoutResult: Pick<Asking, 'evidence'> = {
  evidence: { ban: null, gaps: [{ cause: 'no-result', check: 'acme/a' }] },
}

/** The answer of one rule, whatever the rules before it say; null if it has none. */
export const applyRule = (name: string, ...args: Parameters<typeof answerFor>): RuleAnswer | null => {
  const rule = rules.find((one) => one.name === name)
  if (rule === undefined) throw new Error(`there is no rule ${name}`)
  return rule.judge(answerFor(...args).situation)
}
