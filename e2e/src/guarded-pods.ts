import type { Kubernetes } from './kubernetes.ts'

/** Plays the kubelet and the controllers for a StatefulSet `restate` in an API server that has neither. */
export interface GuardedPods {
  /** Runs kubectl in the namespace. */
  kubectl(args: string): Promise<string>
  /** Applies objects. */
  apply(...objects: readonly object[]): Promise<string>
  /** Creates a running pod, in place of the terminating one with this ordinal if there is one. */
  start(ordinal: number): Promise<void>
  /** Replaces fields in the status of a working pod, as a kubelet or a controller does. */
  setStatus(ordinal: number, fields: object): Promise<string>
  /** Asks for an eviction as a drain does. */
  evict(ordinal: number, deleteOptions?: object): Promise<string>
}

/** Creates a namespace with a StatefulSet, and a running pod for each of these fabric addresses. */
export const createGuardedPods = async (
  kubernetes: Kubernetes,
  namespace: string,
  addresses: readonly string[],
): Promise<GuardedPods> => {
  const kubectl = (args: string) => kubernetes.run(`kubectl -n ${namespace} ${args}`)
  const withInput = (args: string, input: object) => kubectl(`${args} -f - <<< '${JSON.stringify(input)}'`)
  const apply = (...items: readonly object[]) => withInput('apply', { apiVersion: 'v1', kind: 'List', items })
  await apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    statefulSet(addresses.length),
  )
  await kubectl(
    `patch statefulset restate --subresource status --type merge -p '{"status":{"replicas":0,"updateRevision":"new"}}'`,
  )
  const owner = await kubectl('get statefulset restate -o jsonpath={.metadata.uid}')
  const setStatus = (ordinal: number, fields = {}) =>
    kubectl(
      `patch pod restate-${ordinal} --subresource status --type merge -p '${JSON.stringify({ status: { ...status, ...fields } })}'`,
    )
  const create = async (ordinal: number) => {
    await withInput('create', pod(ordinal, owner, addresses[ordinal] ?? ''))
    await setStatus(ordinal)
  }
  await Promise.all(addresses.map((_, ordinal) => create(ordinal)))
  return {
    kubectl,
    apply,
    setStatus,
    start: async (ordinal) => {
      await kubectl(`delete pod restate-${ordinal} --force --grace-period 0 --ignore-not-found`)
      await create(ordinal)
    },
    evict: (ordinal, deleteOptions = {}) => {
      const name = `restate-${ordinal}`
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions }
      return withInput(`create --raw /api/v1/namespaces/${namespace}/pods/${name}/eviction`, eviction)
    },
  }
}

const labels = { app: 'restate' }
const container = { name: 'restate', image: 'restate' }

const statefulSet = (replicas: number) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'restate' },
  spec: {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container] } },
  },
})

const pod = (ordinal: number, owner: string, address: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: `restate-${ordinal}`,
    labels: {
      ...labels,
      'statefulset.kubernetes.io/pod-name': `restate-${ordinal}`,
      'controller-revision-hash': 'new',
    },
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'restate', uid: owner }],
  },
  // With a node, a deleted pod stays terminating.
  spec: {
    nodeName: 'worker',
    containers: [{ ...container, env: [{ name: 'RESTATE_ADVERTISED_ADDRESS', value: address }] }],
  },
})

const status = {
  phase: 'Running',
  conditions: [{ type: 'Ready', status: 'True' }],
  containerStatuses: [{ ...container, imageID: '', restartCount: 0, ready: true, state: { running: {} } }],
}
