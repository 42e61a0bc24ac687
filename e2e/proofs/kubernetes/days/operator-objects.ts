/**
 * Objects with the shape that restate-operator 2.8.1 gives them for a `RestateCluster` named `restate`. The operator itself does not run.
 * The facts are from https://github.com/restatedev/restate-operator/tree/v2.8.1/src/controllers/restatecluster/reconcilers.
 */
import { createHash } from 'node:crypto'
import { hostAddress, restateImage } from '@restate-preflight/local-cluster/kubernetes'
import { preStopPort } from '../observer.ts'
import { namespace } from '../stage.ts'

/** What the user writes into the `RestateCluster`. */
export interface ClusterSpec {
  readonly compute: { readonly replicas: number }
  /** The text of config.toml. */
  readonly config: string
  readonly storage: { readonly storageRequestBytes: number }
  readonly security?: { readonly networkPeers: Readonly<Record<string, readonly Peer[]>> }
}

interface Peer {
  readonly podSelector: { readonly matchLabels: Readonly<Record<string, string>> }
}

/** The `RestateCluster` as Kubernetes returns it. */
export interface StoredCluster {
  readonly metadata: { readonly uid: string; readonly annotations?: Readonly<Record<string, string>> }
  readonly spec: ClusterSpec
}

export const operatorImage = restateImage('1.8.1')

export const labels = { 'app.kubernetes.io/name': 'restate', 'app.kubernetes.io/instance': namespace }

export const cluster = {
  apiVersion: 'restate.dev/v1',
  kind: 'RestateCluster',
  metadata: { name: namespace },
} as const

/** The objects of the `RestateCluster`. It owns all of them, including the namespace. */
export const objectsOf = ({
  metadata: { uid, annotations },
  spec: { compute, config, storage },
}: StoredCluster): readonly object[] => {
  const owner = { apiVersion: cluster.apiVersion, kind: cluster.kind, name: namespace, uid, controller: true }
  const object = (apiVersion: string, kind: string, name: string, fields: object = {}): object => ({
    apiVersion,
    kind,
    metadata: { name, namespace, labels, ownerReferences: [owner] },
    ...fields,
  })
  // A new configuration has a new name, and so starts a rollout.
  const configName = `restate-config-${createHash('sha256').update(config).digest('hex').slice(0, 8)}`
  const selector = { matchLabels: labels }
  const servicePorts = Object.entries(ports).map(([name, port]) => ({ name, port }))
  return [
    object('v1', 'Namespace', namespace),
    object('v1', 'ServiceAccount', 'restate'),
    object('v1', 'ConfigMap', configName, { data: { 'config.toml': config } }),
    object('v1', 'Service', 'restate', { spec: { selector: labels, ports: servicePorts } }),
    object('v1', 'Service', 'restate-cluster', {
      spec: {
        clusterIP: 'None',
        publishNotReadyAddresses: true,
        selector: labels,
        ports: [{ name: 'node', port: 5122 }],
      },
    }),
    object('policy/v1', 'PodDisruptionBudget', 'restate', { spec: { maxUnavailable: 1, selector } }),
    object('apps/v1', 'StatefulSet', 'restate', {
      spec: {
        replicas: compute.replicas,
        selector,
        serviceName: 'restate-cluster',
        podManagementPolicy: 'Parallel',
        // These include the last applied configuration, so each change with `kubectl apply` restarts all pods.
        template: { metadata: { labels, annotations }, spec: pod(configName) },
        volumeClaimTemplates: [claim(storage.storageRequestBytes)],
      },
    }),
  ]
}

/** Unlike in Restate's chart, no port of the container is named `node`. */
const ports = { ingress: 8080, admin: 9070, metrics: 5122 }

const claim = (bytes: number): object => ({
  metadata: { name: 'storage', labels },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: String(bytes) } } },
})

const pod = (configName: string): object => ({
  serviceAccountName: 'restate',
  automountServiceAccountToken: false,
  terminationGracePeriodSeconds: 60,
  securityContext: {
    runAsUser: 1000,
    runAsGroup: 3000,
    fsGroup: 2000,
    seccompProfile: { type: 'RuntimeDefault' },
  },
  containers: [container],
  volumes: [
    { name: 'tmp', emptyDir: {} },
    { name: 'config', configMap: { name: configName } },
  ],
})

const container = {
  name: 'restate',
  image: operatorImage.name,
  ports: Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort })),
  env: [
    ...Object.entries({
      POD_NAME: 'metadata.name',
      POD_ZONE: "metadata.labels['topology.kubernetes.io/zone']",
    }).map(([name, fieldPath]) => ({ name, valueFrom: { fieldRef: { fieldPath } } })),
    ...Object.entries({
      RESTATE_LOG_FORMAT: 'json',
      RESTATE_CLUSTER_NAME: namespace,
      RESTATE_BASE_DIR: '/restate-data',
      RESTATE_CONFIG: '/config/config.toml',
      RESTATE_ADVERTISED_ADDRESS: 'http://$(POD_NAME).restate-cluster:5122',
      RESTATE_NODE_NAME: '$(POD_NAME)',
    }).map(([name, value]) => ({ name, value })),
  ],
  readinessProbe: { httpGet: { path: '/health', port: ports.admin }, initialDelaySeconds: 30 },
  // From `spec.compute.lifecycle`.
  lifecycle: { preStop: { httpGet: { host: hostAddress, port: preStopPort } } },
  securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false },
  volumeMounts: [
    { name: 'storage', mountPath: '/restate-data' },
    { name: 'tmp', mountPath: '/tmp' },
    { name: 'config', mountPath: '/config', readOnly: true },
  ],
}
