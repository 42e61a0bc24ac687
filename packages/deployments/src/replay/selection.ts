import { agree, PreflightError } from '@restate-preflight/core'
import type { Deployment } from '@restate-preflight/core/model'
import { shortList } from '@restate-preflight/engine/parts'

/**
 * Refuses an address that Restate sends real calls to.
 * @throws PreflightError RP1055
 */
export const requireCopy = (address: string, deployments: readonly Deployment[]): void => {
  const place = placeOf(address)
  const registered = deployments.find((one) => one.kind === 'http' && placeOf(one.address) === place)
  if (registered === undefined) return
  throw new PreflightError(
    'RP1055',
    `${address} is registered as ${registered.id}. A replay runs code outside of steps, and can crash the process that serves real calls.`,
    { target: address },
  )
}

/** Names under which Restate reaches a service on the machine of a developer. */
const thisMachine = /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\]|host\.(?:docker|containers)\.internal)$/

const placeOf = (address: string): string => {
  const url = URL.parse(address)
  if (url === null) return address
  const host = url.hostname.replace(/\.$/, '').replace(/\.svc(?:\.cluster\.local)?$/, '')
  return `${thisMachine.test(host) ? 'localhost' : host}:${url.port}${url.pathname.replace(/\/+$/, '')}`
}

/**
 * Refuses names of services that no deployment has, so that a typing error is not taken for a pass.
 * @throws PreflightError RP1007
 */
export const requireServices = (names: readonly string[], deployments: readonly Deployment[]): void => {
  const known = new Set(deployments.flatMap(({ services }) => services))
  const missing = names.find((name) => !known.has(name))
  if (missing === undefined) return
  const hint =
    known.size === 0 ? '' : ` Use ${agree(known.size, '', 'one of ')}${shortList([...known].sort())}.`
  throw new PreflightError('RP1007', `Invalid value for --service: "${missing}" is not registered.${hint}`)
}
