import { facts, valuesOf } from '@restate-preflight/core'
import { isWithoutNodes, noFabricAddress } from '@restate-preflight/core/host'
import { examineCalls } from './calls.ts'
import { type ExaminedPart, unexaminedPart, type Observations, type Scope } from './examination.ts'
import { examineServices } from './services.ts'

export type Examinations = { readonly [Part in keyof Scope]: ExaminedPart }

/** What a run has seen of nodes, calls and services. */
export const examine = (observations: Observations): Examinations => ({
  nodes: isWithoutNodes(observations.snapshot) ? unexaminedPart(noFabricAddress) : examineNodes(observations),
  calls: isWithoutNodes(observations.snapshot) ? unexaminedPart(noFabricAddress) : examineCalls(observations),
  services: examineServices(observations),
})

export const scopeOf = ({ nodes, calls, services }: Examinations): Scope => ({
  nodes: nodes.scope,
  calls: calls.scope,
  services: services.scope,
})

const examineNodes = ({ snapshot }: Observations): ExaminedPart =>
  valuesOf(snapshot, facts.ident).size === 0
    ? unexaminedPart('no node answers')
    : { scope: { status: 'examined' } }
