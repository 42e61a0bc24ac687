import { type ErrorRecord, type Fact, isSilence, type NameOf } from '@restate-preflight/core'
import type { Ident } from '@restate-preflight/core/model'

/** The context functions needed to end an evaluation with a reason. */
export interface Endings {
  readonly nameOf: NameOf
  unknown(reason: string | ErrorRecord): never
  notApplicable(reason: string): never
}

/**
 * What a node reports about itself. If it does not answer, the check is skipped for it, because health/node-alive reports that. If it could not
 * be asked, the check is unknown.
 */
export const answeredValue = (
  fact: Fact<Ident>,
  node: string,
  { nameOf, unknown, notApplicable }: Endings,
): Ident => {
  if (fact.status === 'collected') return fact.value
  if (!isSilence(fact.error)) return unknown(fact.error)
  return notApplicable(`${nameOf(node)} does not answer: see health/node-alive`)
}
