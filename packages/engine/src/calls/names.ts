import { facts, PreflightError, type Snapshot, valueOf } from '@restate-preflight/core'
import { type CallPlace, handlerKey, nearestWord } from '@restate-preflight/core/host'
import { shortList } from '../short-list.ts'

/** A handler by its names. */
export interface HandlerName {
  readonly service: string
  readonly handler: string
}

/** The handlers of the latest revisions. */
export const registeredHandlers = (snapshot: Snapshot): readonly HandlerName[] =>
  (valueOf(snapshot, facts.services) ?? []).flatMap(({ name: service, handlers }) =>
    handlers.map(({ name: handler }) => ({ service, handler })),
  )

/** Whether a place names this handler or its service. */
export const isAt = (
  one: HandlerName,
  { service = one.service, handler = one.handler }: CallPlace,
): boolean => one.service === service && one.handler === handler

/** The error for a name that matches none of the known handlers. */
export const unknownName = (place: CallPlace, known: readonly HandlerName[]): PreflightError =>
  new PreflightError(
    'RP1056',
    `There is no ${place.handler === undefined ? 'service' : 'handler'} "${nameOf(place)}". ${hintFor(place, known)}`,
  )

/** A sentence for each entry of the setting `outages` that applies to no handler. */
export const unusedLimitNotes = (snapshot: Snapshot): readonly string[] => {
  const registered = registeredHandlers(snapshot)
  const known = [...registered, ...(valueOf(snapshot, facts.invocations)?.open ?? [])]
  return (valueOf(snapshot, facts.outageLimits) ?? []).flatMap(({ service, handler }) => {
    if (service === null || registered.length === 0) return []
    const place = { service, ...(handler !== null && { handler }) }
    return known.some((one) => isAt(one, place))
      ? []
      : `The setting \`outages\` names "${nameOf(place)}", which is not registered. ${hintFor(place, registered)}`
  })
}

const nameOf = ({ service = '*', handler }: CallPlace): string =>
  handler === undefined ? service : handlerKey({ service, handler })

const hintFor = (place: CallPlace, known: readonly HandlerName[]): string => {
  const name = nameOf(place)
  const services = [...new Set(known.map(({ service }) => service))]
  const nearest =
    nearestWord(name, [...services, ...known.map(handlerKey)]) ??
    known.map(handlerKey).find((key) => key.endsWith(`/${place.handler ?? name}`))
  if (nearest !== undefined) return `Did you mean "${nearest}"?`
  const handlers = known.flatMap(({ service, handler }) => (service === place.service ? handler : []))
  if (handlers.length > 0) return `${place.service} has ${shortList(handlers)}.`
  return services.length === 0 ? 'No service is registered.' : `The cluster has ${shortList(services)}.`
}
