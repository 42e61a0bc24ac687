import { PreflightError } from '@restate-preflight/core'
import type { RestatePod } from '../restate-pods.ts'

/**
 * The addresses to start with: those of all pods, or the given ones, in which a headless service stands for its pods.
 * @throws PreflightError RP2508 if there is no pod, or RP2509 if the pods belong to several clusters.
 */
export const startAddresses = (
  pods: readonly RestatePod[],
  given: readonly string[],
  namespace: string,
): readonly string[] => {
  if (given.length > 0)
    return given.flatMap((url) => {
      const served = pods.filter((pod) => isName(hostOf(url), pod.service, pod))
      return served.length > 0 ? served.map(addressOf) : url
    })
  if (pods.length === 0)
    throw new PreflightError('RP2508', `The namespace ${namespace} has no pods of Restate.`)
  // One cluster can have a StatefulSet for each role.
  const clusters = [...Map.groupBy(pods, ({ clusterName }) => clusterName).values()]
  const services = new Set(clusters.map(([first]) => first?.service ?? first?.name))
  if (services.size > 1)
    throw new PreflightError(
      'RP2509',
      `The namespace ${namespace} has several Restate clusters: ${[...services].map((name) => `"${name}"`).join(', ')}.`,
    )
  return pods.map(addressOf)
}

/** The pod at a fabric address. */
export const podAt = (pods: readonly RestatePod[], url: string): RestatePod | undefined => {
  const host = hostOf(url)
  return pods.find(
    (pod) =>
      authorityOf(addressOf(pod)) === authorityOf(url) ||
      host === pod.ip ||
      host === pod.name ||
      isName(host, `${pod.name}.${pod.service}`, pod),
  )
}

/** The name of the pod that the StatefulSet of one of these pods would create for an address; undefined if none would. */
export const expectedPodAt = (pods: readonly RestatePod[], url: string): string | undefined => {
  const host = hostOf(url)
  const [name, statefulSet] = /^([^.]+)-\d+(?=\.)/.exec(host) ?? []
  return pods.some((pod) => pod.statefulSet === statefulSet && isName(host, `${name}.${pod.service}`, pod))
    ? name
    : undefined
}

const addressOf = ({ advertisedAddress, name, service, fabricPort }: RestatePod): string =>
  advertisedAddress !== null &&
  /^https?:\/\/[^/]+\/?$/.test(advertisedAddress) &&
  URL.canParse(advertisedAddress)
    ? advertisedAddress
    : `http://${name}${service === null ? '' : `.${service}`}:${fabricPort}`

/** Whether a host is this DNS name in the namespace of the pod, in its short or a longer form. */
const isName = (host: string, name: string | null, { object }: RestatePod): boolean => {
  const inNamespace = `${name}.${object.metadata?.namespace}`
  return host === name || host === inNamespace || `${host}.`.startsWith(`${inNamespace}.svc.`)
}

const hostOf = (url: string): string => URL.parse(url)?.hostname.replace(/^\[|\]$/g, '') ?? ''

const authorityOf = (url: string): string => URL.parse(url)?.host ?? url
