import { facts, valuesOf } from '@restate-preflight/core'
import { examineCalls } from './calls.ts'
import { type Examination, notExamined, type Observations, type Scope } from './examination.ts'

export type Examinations = { readonly [Part in keyof Scope]: Examination }

/** What a run has seen of nodes, calls and services. */
export const examine = (observations: Observations): Examinations => ({
  nodes: examineNodes(observations),
  calls: examineCalls(observations),
  services: notExamined('the Admin API was not read'),
})

export const scopeOf = ({ nodes, calls, services }: Examinations): Scope => ({
  nodes: nodes.scope,
  calls: calls.scope,
  services: services.scope,
})

const examineNodes = ({ snapshot }: Observations): Examination =>
  valuesOf(snapshot, facts.ident).size === 0
    ? notExamined('no node answers')
    : { scope: { status: 'examined' } }
