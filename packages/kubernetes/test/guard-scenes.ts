import { errorRecord, facts } from '@restate-preflight/core'
import {
  addressOf,
  clusterBuilder,
  type ClusterBuilder,
  seeingDead,
  unprovisionedBuilder,
} from '@restate-preflight/testkit'
import type { GuardedChange } from '../src/guard/change.ts'
import type { Guard, GuardSettings, NodeReply } from '../src/guard/guard.ts'
import { judge, type VerdictWithObjects } from '../src/guard/judge.ts'
import type { Objects } from '../src/guard/objects.ts'
import { fabricAddressOf } from '../src/guard/pod-nodes.ts'
import { emptyState, type PodEntry } from '../src/guard/state.ts'
import type { RestatePod } from '../src/restate-pods.ts'
import { nowMs, pod, podWithImage, settings, statefulSet, statefulSetWithImage } from './guard-objects.ts'

export const cluster = (nodes = 3) =>
  clusterBuilder({ nodes, names: Array.from({ length: nodes }, (_, ordinal) => `restate-${ordinal}`) })

export const evict = (own: RestatePod = pod(0)): GuardedChange => ({
  operation: 'eviction',
  user: 'dev',
  pod: own,
})
export const remove = (own: RestatePod = pod(0), user = 'dev'): GuardedChange => ({
  operation: 'deletion',
  user,
  pod: own,
})
export const scale = (from: number, to: number, annotations = {}): GuardedChange => ({
  operation: 'scale-down',
  user: 'dev',
  before: statefulSet(from),
  after: statefulSet(to, { annotations }),
})

export interface Scene extends Partial<Objects> {
  readonly change?: GuardedChange
  readonly checks?: Guard['checks']
  readonly restate?: ClusterBuilder
  /** In place of `restate`. */
  readonly source?: Awaited<ReturnType<Guard['openCluster']>>
  readonly openHistory?: Guard['openHistory']
  readonly approvals?: readonly PodEntry[]
  readonly settings?: Partial<GuardSettings>
  /** What the node of restate-0 replies when it is asked alone. The last reply repeats. */
  readonly replies?: readonly (NodeReply | Promise<NodeReply>)[]
  /** What the nodes of the other pods reply, by ordinal. By default, they answer. */
  readonly otherReplies?: Readonly<Record<number, NodeReply | Promise<NodeReply>>>
  readonly signal?: AbortSignal
}

/** A guard without Kubernetes, by default of three healthy nodes. Its clock only moves while it sleeps. */
export const guardIn = ({ restate = cluster(), ...scene }: Scene): Omit<Guard, 'api'> => {
  let clockMs = nowMs
  const replies = [...(scene.replies ?? [])]
  const source = { live: true, collect: async () => restate.build(), [Symbol.asyncDispose]: async () => {} }
  return {
    settings: { ...settings, ...scene.settings },
    openCluster: async () => scene.source ?? source,
    ...(scene.openHistory && { openHistory: scene.openHistory }),
    askNode: async (address) => {
      const other = [1, 2].find((ordinal) => address === fabricAddressOf(pod(ordinal)))
      if (other !== undefined) return scene.otherReplies?.[other] ?? { hasJoined: true }
      return (replies.length > 1 ? replies.shift() : replies[0]) ?? { hasJoined: true }
    },
    checks: scene.checks ?? [],
    tool: { name: 'restate-preflight', version: '0.0.0' },
    clock: { now: () => clockMs, random: () => 0, sleep: async (ms: number) => void (clockMs += ms) },
  }
}

/** By default, restate-0 is evicted. */
export const verdictIn = ({
  change = evict(),
  approvals = [],
  ...scene
}: Scene): Promise<VerdictWithObjects> => {
  const objects: Objects = {
    readAtMs: nowMs,
    state: { ...emptyState, approvals },
    otherStates: new Map(),
    otherPods: [],
    isNamespaceDeleted: false,
    statefulSet: statefulSet(),
    pods: [pod(0), pod(1), pod(2)],
    budgets: [],
    ...scene,
  }
  return judge(guardIn(scene), change, async () => objects, scene.signal ?? new AbortController().signal)
}

export const degraded = cluster().down('N3')
/** The guard gets no answer from restate-0, and the other nodes count it as alive. */
export const stalled = (builder: ClusterBuilder) =>
  builder.lose(facts.ident, 'N1', 'RP3001').lose(facts.clusterState, 'N1', 'RP3001')
export const hung = (builder: ClusterBuilder) =>
  stalled(builder).change(facts.clusterState, seeingDead(1), 'N2')
export const alone = { restate: cluster(1), pods: [pod(0)], statefulSet: statefulSet(1) }
export const nothingAnswers = [1, 2, 3].reduce(
  (builder, id) => builder.down(addressOf(id)),
  unprovisionedBuilder(),
)

/** The nodes run these versions, restate-0 has the image `from`, and the StatefulSet has the image `to`. */
export const rollout = (versions: readonly string[], from: string, to: string, partition = 0): Scene => ({
  change: remove(podWithImage(0, from)),
  statefulSet: statefulSetWithImage(to, partition),
  restate: cluster().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node, index) => ({
      ...node,
      binaryVersion: versions[index] ?? versions[0] ?? null,
    })),
  })),
})
export const official = (tag: string) => `registry.example/restatedev/restate:${tag}`
export const tooOld = (from: string, to: string, partition = 0) => rollout(['1.7.2'], from, to, partition)
export const forbidden = tooOld(official('1.7.2'), official('1.8.1'))
export const supported = () => rollout(['1.7.12'], official('1.7.12'), official('1.8.1'))

export const hangs: NodeReply = {
  error: errorRecord('RP3001', {
    message: 'http://10.0.0.10:5122: it accepted the connection but did not answer within 3000 ms',
  }),
}
