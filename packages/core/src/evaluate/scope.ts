import type { Check } from '../checks/check.ts'
import { collectorOf } from '../checks/collector.ts'
import { facts } from '../facts/facts.ts'
import { areServicesLeftOut, wasNotRequested } from '../error/has-code.ts'
import { factOf, type Snapshot, valueOf } from '../snapshot/snapshot.ts'

/** Whether a check reads facts from the Admin API. */
export const isAboutServices = (check: Check): boolean =>
  Object.values(check.facts).some(({ scope }) => scope === 'services')

/** Why a check with `facts.step` is skipped in other runs. */
export const onlyForSteps =
  'it only runs in gate, can-i, plan, the guard, and the profiles pre-deploy and maintenance'

/** Whether a check judges an operation, such as a restart or a deployment. */
export const isAboutStep = (check: Check): boolean =>
  Object.values(check.facts).some(({ id }) => id === facts.step.id)

/** Whether a snapshot was read from the Admin API alone. */
export const isWithoutNodes = ({ addresses, adminUrl }: Snapshot): boolean =>
  addresses.length === 0 && adminUrl !== undefined

/** Why the nodes are not part of a snapshot that was read from the Admin API alone. */
export const noFabricAddress = 'no fabric address was given'

/** Why a check is skipped that needs other nodes than the given one. */
export const singleAddressOnly = 'the node was skipped (--single-address)'

/** Why a check is skipped: it is about a part of the cluster that the snapshot does not cover. Null if the check can run. */
export const outOfScope = (check: Check, snapshot: Snapshot): string | null => {
  if (isAboutStep(check)) {
    // A skipped check would allow the step. Without another fact that it reads, it is unknown instead.
    const hasStep = valueOf(snapshot, facts.step) !== undefined
    return hasStep ? null : onlyForSteps
  }
  if (isWithoutNodes(snapshot)) {
    const canRun = !needsNodes(check) || runsOnProbes(check, snapshot)
    return canRun ? null : noFabricAddress
  }
  return isAboutServices(check) ? whyServicesAreLeftOut(snapshot) : null
}

/** The configured ingress is also probed without nodes. That is enough for a check that can do without its other facts. */
const runsOnProbes = (check: Check, snapshot: Snapshot): boolean =>
  valueOf(snapshot, facts.probes) !== undefined &&
  Object.values(check.facts).some(({ id }) => id === facts.probes.id) &&
  Object.keys(check.facts).every((name) => check.absence?.spared?.includes(name) === true)

/** A check without facts about the present uses the lifecycle. */
const needsNodes = (check: Check): boolean => {
  const used = Object.values(check.facts).filter(({ id }) => id !== facts.earlierSnapshot.id)
  return (
    used.length === 0 || used.some((fact) => fact.scope !== 'services' && collectorOf(fact) === undefined)
  )
}

/**
 * Why services only narrow the scope, as a clause; null if they were examined, or should have been. A denied token, a silent port or a
 * configured URL that does not answer must not let a gate pass.
 */
export const whyServicesAreLeftOut = (snapshot: Snapshot): string | null => {
  const api = factOf(snapshot, facts.adminApi)
  if (api.status === 'collected') return null
  // Snapshots of earlier releases have none of these facts.
  if (wasNotRequested(api.error) && valueOf(snapshot, facts.services) === undefined)
    return 'the Admin API was not read'
  return areServicesLeftOut(api.error) ? api.error.message : null
}
