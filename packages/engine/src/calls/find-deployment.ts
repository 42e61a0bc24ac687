import { PreflightError } from '@restate-preflight/core'
import { maskAddress } from '@restate-preflight/core/host'
import type { Deployment } from '@restate-preflight/core/model'
import { shortList } from '../short-list.ts'

/** The deployments with an ID or an address. Restate ignores the scheme when it compares addresses, and adds a slash to a URL without a path. */
export const deploymentsMatching = (all: readonly Deployment[], word: string): readonly Deployment[] => {
  const plain = (address: string) =>
    maskAddress(address)
      .replace(/(?<=^http:\/\/[^/]+):80\b|(?<=^https:\/\/[^/]+):443\b/, '')
      .replace(/^https?:\/\//i, '')
      .replace(/\/$/, '')
  const exact = all.filter(({ id, address }) => id === word || address === word)
  return exact.length > 0
    ? exact
    : all.filter(({ id, address }) =>
        word.startsWith('dp_')
          ? id.startsWith(word)
          : [address, behindTunnel(address)].map(plain).includes(plain(word)),
      )
}

/** The URL that was registered with `--tunnel-name`, from `PROXY/ENVIRONMENT/TUNNEL/SCHEME/HOST/PORT/PATH`. */
const behindTunnel = (address: string): string =>
  address.replace(/^https?:\/\/(?:[^/]+\/){3}(https?)\/([^/]+)\/(\d+)/, '$1://$2:$3')

/**
 * The only deployment with an ID or an address.
 * @throws PreflightError RP1052
 */
export const findDeployment = (all: readonly Deployment[], word: string): Deployment => {
  const found = deploymentsMatching(all, word)
  const [only] = found
  if (only !== undefined && found.length === 1) return only
  const problem =
    only === undefined
      ? `No deployment matches "${word}".`
      : `Several deployments match "${word}": ${shortList(found.map(({ id }) => id))}.`
  throw new PreflightError('RP1052', problem, { target: word })
}
