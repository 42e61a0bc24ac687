import { facts, list, type Snapshot, valueOf, valuesOf } from '@restate-preflight/core'
import { errorCodes, isWithoutNodes, noFabricAddress, whyTooOld } from '@restate-preflight/core/host'
import { examineCalls } from './calls.ts'
import { type ExaminedPart, unexaminedPart, type Observations, type Scope } from './examination.ts'
import { examineServices } from './services.ts'
import { unreadText } from './unread.ts'

export type Examinations = { readonly [Part in keyof Scope]: ExaminedPart }

/** What a run has seen of nodes, calls and services. */
export const examine = (observations: Observations): Examinations => {
  const tooOld = whyTooOld(observations.snapshot)
  const reason = isWithoutNodes(observations.snapshot) ? noFabricAddress : tooOld
  const isProbed = tooOld === null && valueOf(observations.snapshot, facts.probes) !== undefined
  return {
    nodes: reason === null ? examineNodes(observations) : unexaminedPart(reason),
    calls: reason === null || isProbed ? examineCalls(observations) : unexaminedPart(reason),
    services: tooOld === null ? examineServices(observations) : unexaminedPart(tooOld),
  }
}

export const scopeOf = ({ nodes, calls, services }: Examinations): Scope => ({
  nodes: nodes.scope,
  calls: calls.scope,
  services: services.scope,
})

const examineNodes = ({ snapshot, lifecycle }: Observations): ExaminedPart => {
  if (valuesOf(snapshot, facts.ident).size === 0) return unexaminedPart('no node answers')
  // In other states, the report names what is wrong, and gaps follow from that.
  const gaps = lifecycle.state === 'serving' ? unreadText(snapshot) : null
  const leftOut = [gaps ?? [], unreadResources(snapshot)].flat().join(' ')
  return { scope: { status: 'examined', ...(leftOut !== '' && { leftOut }) } }
}

const unreadResources = (snapshot: Snapshot): readonly string[] => {
  const unread = valueOf(snapshot, facts.pods)?.operator?.unread ?? []
  const kinds = unread
    .filter(({ error }) => error.code === errorCodes.missingKubernetesPermission)
    .map(({ kind }) => `${kind}s`)
  return kinds.length === 0
    ? []
    : [`Not checked: ${list(kinds)}, because the permission to read them is missing.`]
}
