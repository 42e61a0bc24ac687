import type { Settings } from '@restate-preflight/config'
import { agree, list, PreflightError } from '@restate-preflight/core'
import { isServiceName, nearestWord } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { listReleasedServices, newServicePrefix } from '@restate-preflight/engine/parts'

/**
 * The variable may be set for a whole pipeline, but the flag is meant for this command.
 * @throws PreflightError RP1007 if `--service` would have no effect.
 */
export const refuseIdleServiceFlag = ({ services, origins, gate, profile }: Settings): void => {
  if (services.length === 0 || origins.services !== 'flag' || gate === 'pre-deploy') return
  throw new PreflightError('RP1007', `--service has no effect in the profile ${profile}.`, {
    fix: 'Use the profile pre-deploy, or a profile that extends it.',
  })
}

/**
 * What a report says about the names of `--service` that are not registered; null if there are none. `registered` is undefined if the services are unknown.
 * @throws PreflightError RP1007 if a name is probably misspelled, because the findings about the real service would only warn.
 */
export const reviewReleasedServices = (
  settings: Settings,
  { findings }: Report,
  registered: readonly string[] | undefined,
): string | null => {
  const released = listReleasedServices(settings)
  if (released.length === 0) return null
  const blamed = findings.flatMap(({ services = [] }) => services)
  const known = new Set([...(registered ?? []), ...blamed])
  const unregistered = released.filter((name) => !(registered ?? blamed).includes(name))
  for (const name of unregistered)
    if (!isServiceName(name) || !settings.services.includes(`${newServicePrefix}${name}`))
      refuseMistake(name, known)
  if (unregistered.length === 0) return null
  const names = list(unregistered)
  const is = agree(unregistered.length, 'is', 'are')
  if (registered === undefined) return `It is unknown whether ${names} ${is} registered.`
  return `${names} ${is} not registered, so this is ${agree(unregistered.length, 'its', 'their')} first release.`
}

const refuseMistake = (name: string, known: ReadonlySet<string>): void => {
  const others = [...known].filter((other) => other !== name && !isOtherVersion(name, other))
  const [service = name] = name.split('/')
  const meant =
    others.find((other) => findStem(other) === findStem(service)) ??
    nearestWord(name, others, name.length < 8 ? 1 : 2)
  if (meant === null && isServiceName(name)) return
  if (meant === null)
    throw new PreflightError(
      'RP1007',
      `Invalid name for --service: "${name}". Separate several names by commas.`,
    )
  throw new PreflightError('RP1007', `The service "${name}" is not registered. Did you mean "${meant}"?`, {
    fix: isServiceName(name)
      ? `Correct the name. If it is a new service, pass --service ${newServicePrefix}${name}.`
      : 'Correct the name.',
  })
}

/** `cart-service` is probably the name of the repository or the pod of `Cart`. */
const findStem = (name: string): string =>
  name
    .toLowerCase()
    .replaceAll(/[-_.]/g, '')
    .replace(/(?<=.)(?:service|object|workflow)$/, '')

/** `CartV2` next to `Cart`. */
const isOtherVersion = (name: string, other: string): boolean => {
  const version = /[-_.]?[vV]?\d+$/
  return name.replace(version, '') === other.replace(version, '')
}
