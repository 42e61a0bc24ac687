import type { InvocationStatus } from '../model/index.ts'
import { type CallPlace, type CallQuery, invokedStatuses } from './selection.ts'

/** The arguments with which `calls --ids` lists these calls. No list in the query may be empty. */
export const selectionArguments = (query: CallQuery): readonly string[] => {
  const { places, failing = false, withError = false, codes, asOf, idleSince, idleSeconds } = query
  const { withoutWaiting = false, withEndedWaits = false, deadlocked = false, maxProtocol } = query
  const isHanging = withoutWaiting && withEndedWaits
  const statuses = statusWords(query.statuses ?? (isHanging ? everyStatus : []))
  const implied = isHanging ? 'running' : failing ? 'invoked,paused' : ''
  const age = query.ageSeconds === undefined ? [] : [`${Math.ceil(query.ageSeconds)}s`]
  return [
    ...placeArguments(places),
    ...(failing ? ['--failing'] : []),
    ...(failing && !withError && query.statuses?.includes('paused') !== false ? ['--or-paused'] : []),
    ...flag('--code', failing ? codes?.map(orNone) : []),
    ...flag('--status', statuses.join() === implied ? [] : statuses),
    ...(withoutWaiting ? [isHanging ? '--hanging' : '--not-waiting'] : []),
    ...(query.movable === true ? ['--movable'] : []),
    ...(query.withoutSteps === true ? ['--without-steps'] : []),
    ...(deadlocked ? ['--deadlocked'] : []),
    ...(query.fromFuture === true ? ['--future'] : []),
    ...flag('--max-protocol', maxProtocol === undefined ? [] : [String(maxProtocol)]),
    ...flag('--idle', idleSeconds ? [`${Math.ceil(idleSeconds)}s`] : []),
    ...flag('--idle-since', idleSince === undefined ? [] : [idleSince]),
    ...flag('--before', asOf == null ? age : [asOf]),
    ...flag('--after', query.after === undefined ? [] : [query.after]),
  ]
}

const everyStatus: readonly InvocationStatus[] = [
  'scheduled',
  'pending',
  ...invokedStatuses,
  'suspended',
  'paused',
]

const distinct = (words: readonly string[]): readonly string[] => [...new Set(words)].sort()

const orNone = (word: string | null): string => word ?? 'none'

const flag = (name: string, values: readonly string[] = []): readonly string[] =>
  values.length === 0 ? [] : [name, distinct(values).join()]

const statusWords = (statuses: readonly InvocationStatus[]): readonly string[] => {
  const isInvoked = invokedStatuses.every((status) => statuses.includes(status))
  return distinct(
    statuses.map((status) => (isInvoked && invokedStatuses.includes(status) ? 'invoked' : status)),
  )
}

const nameOf = ({ service = '*', handler, call }: CallPlace): string =>
  call ?? (handler === undefined ? service : `${service}/${handler}`)

/** `--deployment` applies to every name. If the names have different deployments, each gets its own. */
const placeArguments = (places: readonly CallPlace[]): readonly string[] => {
  const names = distinct(places.map(nameOf))
  const pins = places.flatMap(({ deployment }) => (deployment === undefined ? [] : orNone(deployment)))
  const pairs = distinct(
    places.map(
      (place) => nameOf(place) + (place.deployment === undefined ? '' : `@${orNone(place.deployment)}`),
    ),
  )
  if (pairs.includes('*')) return []
  const isShared = pins.length === places.length && pairs.length === names.length * distinct(pins).length
  return isShared ? [...(names.includes('*') ? [] : names), ...flag('--deployment', pins)] : pairs
}
