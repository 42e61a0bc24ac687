import { PreflightError } from '@restate-preflight/core'

/**
 * The address that `restate deployments register --tunnel-name` registers. The CLI asks Restate Cloud for the proxy, with the login of the
 * user. Here, the environment and the region are taken from the URL of the Admin API.
 * @throws PreflightError RP1007 for another kind of URL.
 */
export const throughTunnel = (address: string, tunnel: string, adminUrl: string | null): string => {
  const usage = (message: string) => new PreflightError('RP1007', message)
  if (!/^[\w.~-]+$/.test(tunnel)) throw usage(`Invalid name for --tunnel-name: "${tunnel}".`)
  const host = URL.parse(adminUrl ?? '')?.hostname ?? ''
  const [, environment, region] = /^(\w+)\.env\.([\w.-]+)\.restate\.cloud$/.exec(host) ?? []
  const { protocol, hostname, port, pathname } = new URL(address)
  const target = `${tunnel}/${protocol.slice(0, -1)}/${hostname}/${port || (protocol === 'https:' ? 443 : 80)}${pathname}`
  if (environment !== undefined)
    return `https://tunnel.${region ?? ''}.restate.cloud:9080/${environment}/${target}`
  throw usage(
    `--tunnel-name needs the Admin API of Restate Cloud, such as https://ID.env.us.restate.cloud:9070. For another one, ask without this flag about https://PROXY:9080/ID/${target}`,
  )
}
