/**
 * The way back from a release, as data. The steps of `check` and `verify`, and the script of `verify`, are made from it.
 * @packageDocumentation
 */

import { noteOnProtocol } from '../calls/moves.ts'
import type { Deployment, Instant, Service } from '../model/index.ts'
import { agree, list } from '../words/words.ts'
import { operatorResourceOf } from '../error/operator.ts'

/** How to undo a release. */
export interface Rollback {
  /** The deployment of the release. */
  readonly from: Pick<Deployment, 'id' | 'address'>
  /** The services that go back, with their revisions in the release. */
  readonly services: readonly { readonly name: string; readonly revision: number }[]
  /**
   * - `previous`: register `to` again.
   * - `same-address`, `new-address`: run the code there first. `any-address`: it is not known which of these the service uses.
   * - `operator`: change the RestateDeployment.
   */
  readonly way: 'previous' | 'same-address' | 'new-address' | 'any-address' | 'operator'
  /** The previous deployment; null unless the way is `previous`. */
  readonly to: Pick<Deployment, 'id' | 'address' | 'flags' | 'headerNames'> | null
  /** False if there is no previous code, or it has failed too. The way then leads to a fix. */
  readonly hasWorked: boolean
  /** The virtual objects and workflows that go back. The previous code must be able to read their new state. */
  readonly stateful?: readonly string[]
  /** When the release began, if that is known. Calls that were already failing do not fail the rollback. */
  readonly since?: Instant
  /** Why the shorter way is not safe, and what the rollback leaves undone. */
  readonly notes: readonly string[]
  /** The services or handlers whose failing calls are repaired. */
  readonly failing: readonly RepairedHandler[]
  /** The handlers whose calls hang in their code. */
  readonly hanging: LateHandlers | null
  /** The handlers whose calls wait for far longer than usual. A move would not end these waits, so the calls are only listed. */
  readonly waiting: LateHandlers | null
}

/** A handler, or all handlers of a service. */
export interface RepairedHandler {
  readonly service: string
  readonly handler?: string
}

/** Handlers, and the time without progress after which their calls are late. */
export interface LateHandlers {
  readonly handlers: readonly RepairedHandler[]
  readonly idleSeconds: number
}

/** What is known about a release that is to be undone. */
export interface RollbackQuestion extends Pick<Rollback, 'hasWorked' | 'failing' | 'hanging' | 'waiting'> {
  readonly deployment: Deployment
  /** All registered deployments, the oldest first. */
  readonly deployments: readonly Deployment[]
  /** All registered services. A service that is missing counts as one with state. */
  readonly services?: readonly Service[] | undefined
  readonly version: string | undefined
  /** Whether the address has also served earlier code; undefined if this is not known. */
  readonly isFixed?: boolean
  /** Whether the code was replaced without a registration, so that the revision before it is not the previous code. */
  readonly isUnregistered?: boolean
  /** Whether calls fail because their journals do not fit the code (RT0016). */
  readonly hasMismatch: boolean
}

/** Chooses the shortest safe way back. */
export const planRollback = (question: RollbackQuestion): Rollback => {
  const { deployment, deployments, version, hasWorked, failing, hanging, waiting } = question
  const own = deployment.services
    .filter((name) => (latestOf(name, deployments) ?? deployment).id === deployment.id)
    .map((name) => ({ name, revision: revisionOf(name, deployment) }))
  const replaced = own.filter(({ revision }) => revision > 1)
  const previous = deployments.find(
    (one) =>
      replaced.length > 0 && replaced.every(({ name, revision }) => revisionOf(name, one) === revision - 1),
  )
  const { to, way, notes = [] } = wayOf(question, question.isUnregistered === true ? undefined : previous)
  const added = to === undefined ? [] : own.filter((one) => !replaced.includes(one)).map(({ name }) => name)
  const services = hasWorked && replaced.length > 0 ? replaced : own
  const kinds = new Map(question.services?.map(({ name, kind }) => [name, kind]))
  const { flags = [], hidden = [] } = Object.groupBy(to?.flags ?? [], (flag) =>
    flag.endsWith('=***') ? 'hidden' : 'flags',
  )
  return {
    from: { id: deployment.id, address: deployment.address },
    services,
    way,
    to:
      to === undefined ? null : { id: to.id, address: to.address, flags, headerNames: to.headerNames ?? [] },
    hasWorked,
    stateful: services.map(({ name }) => name).filter((name) => hasWorked && kinds.get(name) !== 'service'),
    notes: [
      ...notes,
      ...hidden.map(
        (flag) =>
          `${flag.startsWith('--metadata=') ? 'Metadata' : 'An option'} that may be a secret is only kept if you add it to the registration: ${flag.replace(/\*{3}$/, 'VALUE')}`,
      ),
      ...(added.length === 0
        ? []
        : [
            `${list(added)} ${agree(added.length, 'is new, and stays', 'are new, and stay')} on ${deployment.id}.`,
          ]),
      ...noteOnProtocol(deployment, to, version),
    ],
    failing,
    hanging,
    waiting,
  }
}

interface Way extends Pick<Rollback, 'way'> {
  readonly to?: Deployment
  readonly notes?: readonly string[]
}

const wayOf = (question: RollbackQuestion, previous: Deployment | undefined): Way => {
  const { deployment, deployments, hasWorked, isFixed, hasMismatch } = question
  const elsewhere = (note: string): Way => ({ way: 'new-address', notes: [note] })
  if (operatorResourceOf(deployment) !== undefined) return { way: 'operator' }
  if (previous === undefined || !hasWorked) {
    if (previous !== undefined || isFixed === false) return { way: 'new-address' }
    if (hasMismatch)
      return elsewhere(
        `Keep the new code at ${deployment.address}, because the calls that began on it need its steps.`,
      )
    return { way: isFixed === true ? 'same-address' : 'any-address' }
  }
  const others = previous.services.filter(
    (name) => ![deployment.id, previous.id].includes(latestOf(name, deployments)?.id ?? ''),
  )
  if (others.length > 0)
    return elsewhere(
      `Registering ${previous.address} again would also roll back ${list(others)}, so leave ${agree(others.length, 'it', 'them')} out.`,
    )
  return previous.isAddressPartial === true
    ? elsewhere(
        `With --force, the full URL of ${previous.id} also works. It is not shown, because it can contain secrets.`,
      )
    : { way: 'previous', to: previous }
}

const latestOf = (service: string, all: readonly Deployment[]): Deployment | undefined =>
  all.findLast(({ services }) => services.includes(service))

/** 0 if the deployment lacks the service, or an older snapshot lacks the revisions. */
const revisionOf = (service: string, { services, revisions }: Deployment): number =>
  revisions?.[services.indexOf(service)] ?? 0
