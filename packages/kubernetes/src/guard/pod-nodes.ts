import type { ListedNode, Membership } from '@restate-preflight/maintenance'
import { podAt } from '../gateway/pod-addresses.ts'
import type { RestatePod } from '../restate-pods.ts'

/** The pods of the StatefulSet, and the nodes of the cluster. */
export interface PodsAndNodes {
  readonly pods: readonly RestatePod[]
  readonly membership: Membership
}

/** The node that runs, or ran, in the pod with this name. The pod may not exist. */
export const findPodNode = (name: string, { pods, membership }: PodsAndNodes): ListedNode | undefined => {
  const pod = pods.find((one) => one.name === name)
  const matching = membership.nodes.filter(
    (node) =>
      node.name === (pod?.nodeName ?? name) ||
      hostLabelOf(node) === name ||
      podAt(pods, node.address)?.name === name,
  )
  // A node that has lost its disk answers without an ID, but the cluster still counts on it.
  return matching.find(({ isRegistered }) => isRegistered) ?? matching[0]
}

/** All names that a pod of the cluster may have, also if it does not exist now. */
export const podNamesIn = ({ pods, membership }: PodsAndNodes): readonly string[] => [
  ...new Set([
    ...pods.map(({ name }) => name),
    ...membership.nodes.flatMap((node) => [node.name ?? '', hostLabelOf(node)]),
  ]),
]

/** The addresses of all nodes that run. One address alone may lead to a node that hangs, or that has lost its data. */
export const fabricAddressesOf = (pods: readonly RestatePod[]): readonly string[] =>
  pods.filter(({ running }) => running).flatMap((pod) => fabricAddressOf(pod) ?? [])

/** Null if the pod has no address yet. A configuration that is being rolled back may advertise an invalid one. */
export const fabricAddressOf = ({ advertisedAddress, ip, fabricPort }: RestatePod): string | null =>
  validAddress(advertisedAddress) ??
  (ip === null ? null : `http://${ip.includes(':') ? `[${ip}]` : ip}:${fabricPort}`)

const validAddress = (text: string | null): string | null =>
  text !== null && /^https?:\/\/[^/@]+\/?$/.test(text) && URL.canParse(text) ? text : null

/** `restate-0` of `http://restate-0.restate-cluster:5122`. */
const hostLabelOf = ({ address }: ListedNode): string => URL.parse(address)?.hostname.split('.')[0] ?? ''
