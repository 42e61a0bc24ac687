/** The network policies of the operator as firewall rules, because the bridge of the test cluster ignores the objects. */
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import type { Stage } from '../stage.ts'
import { type ClusterSpec, labels } from './operator-objects.ts'

/** Drops the packets from other pods to Restate's ports, unless these pods are network peers. Like a kubelet, this process is exempt. */
export const enforcePolicies = async (stage: Stage): Promise<AsyncDisposable> => {
  const update = async (): Promise<void> => {
    const listed = await stage.kubectl('get', 'restateclusters,pods', '-o', 'json')
    await replaceRules(rulesFor((JSON.parse(listed) as { readonly items: readonly Listed[] }).items))
  }
  const ending = new AbortController()
  const follow = async (): Promise<void> => {
    while (await delay(2_000, true, { signal: ending.signal }).catch(() => false)) await update()
  }
  await update()
  const following = follow()
  return {
    [Symbol.asyncDispose]: async () => {
      ending.abort()
      await following
      await replaceRules([])
    },
  }
}

/** The `RestateCluster` or a pod. */
interface Listed {
  readonly kind: string
  readonly metadata: { readonly labels?: Readonly<Record<string, string>> }
  readonly spec: Pick<ClusterSpec, 'security'>
  readonly status?: { readonly podIP?: string }
}

const ports = { node: 5122, ingress: 8080, admin: 9070 }

const rulesFor = (objects: readonly Listed[]): readonly string[] => {
  const peers = objects.find(({ kind }) => kind === 'RestateCluster')?.spec.security?.networkPeers
  const addressesOf = (wanted: Readonly<Record<string, string>>): readonly string[] =>
    objects
      .filter(({ metadata }) =>
        Object.entries(wanted).every(([key, value]) => metadata.labels?.[key] === value),
      )
      .flatMap(({ status }) => status?.podIP ?? [])
  return Object.entries(ports).flatMap(([name, port]) => {
    const admitted = [labels, ...(peers?.[name] ?? []).map(({ podSelector }) => podSelector.matchLabels)]
    const rule = `-A FORWARD -p tcp --syn --dport ${port}`
    return [
      ...admitted.flatMap(addressesOf).map((address) => `${rule} -s ${address} -j ACCEPT`),
      ...addressesOf(labels).map((address) => `${rule} -d ${address} -j DROP`),
    ]
  })
}

/** The proof has its own network, in which nothing else filters packets. */
const replaceRules = async (rules: readonly string[]): Promise<void> => {
  await execa({ input: ['*filter', ...rules, 'COMMIT', ''].join('\n'), timeout: 30_000 })`iptables-restore`
}
