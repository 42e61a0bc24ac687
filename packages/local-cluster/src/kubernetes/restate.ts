import { chmod, mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { defaultVersion, type ServerVersion } from '../versions.ts'
import { restateImage } from './images.ts'
import { hostAddress } from './namespaces.ts'
import type { Kubernetes } from './start-kubernetes.ts'

export interface RestateOptions {
  /** Default: restate. */
  readonly namespace?: string
  /** Default: 3. */
  readonly replicas?: number
  /** Default: 8. */
  readonly partitions?: number
  readonly version?: ServerVersion
  /** A port of `hostAddress`. If something listens there, a pod gets its SIGTERM only after the response to a GET request. */
  readonly preStopPort?: number
}

/**
 * Runs and provisions the StatefulSet `restate` with two copies of everything. Its names, labels, ports and readiness probe are those that
 * Restate's Helm chart uses.
 */
export const installRestate = async (kubernetes: Kubernetes, options: RestateOptions = {}): Promise<void> => {
  const { namespace = 'restate', replicas = 3, version = defaultVersion } = options
  const image = restateImage(version)
  await kubernetes.addImage(image)
  const data = join(kubernetes.folder, 'volumes', namespace)
  await rm(data, { recursive: true, force: true })
  await mkdir(data, { recursive: true })
  await chmod(data, 0o777)
  await kubernetes.apply([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    service(namespace),
    statefulSet({ namespace, replicas, image: image.name, data, preStopPort: options.preStopPort }),
  ])
  await provisionRestate(kubernetes, options)
}

/** Provisions the pods of the StatefulSet `restate` with two copies of everything, and waits until they are ready. */
export const provisionRestate = async (
  kubernetes: Kubernetes,
  { namespace = 'restate', replicas = 3, partitions = 8 }: RestateOptions,
): Promise<void> => {
  const inNamespace = (...args: readonly string[]) => kubernetes.kubectlUntilItWorks('-n', namespace, ...args)
  const provision = [
    'provision',
    '--yes',
    `--replication=${Math.min(replicas, 2)}`,
    `--num-partitions=${partitions}`,
  ]
  await inNamespace('exec', 'restate-0', '--', 'restatectl', ...provision)
  await inNamespace('rollout', 'status', 'statefulset/restate', '--timeout=30s')
}

const labels = { app: 'restate' }
const ports = { node: 5122, ingress: 8080, admin: 9070 }

const service = (namespace: string): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'restate-cluster', namespace },
  spec: {
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    selector: labels,
    ports: [{ name: 'node', port: ports.node }],
  },
})

interface Deployment {
  readonly namespace: string
  readonly replicas: number
  readonly image: string
  /** A folder of this machine. Restate keeps the data of each node in a subfolder with its name. */
  readonly data: string
  readonly preStopPort: number | undefined
}

const statefulSet = ({ namespace, replicas, image, data, preStopPort }: Deployment): object => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'restate', namespace, labels },
  spec: {
    serviceName: 'restate-cluster',
    replicas,
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        // As long as Restate may need to shut down.
        terminationGracePeriodSeconds: 60,
        containers: [container(namespace, image, preStopPort)],
        volumes: [
          { name: 'data', hostPath: { path: data } },
          { name: 'tmp', emptyDir: {} },
        ],
      },
    },
  },
})

const container = (namespace: string, image: string, preStopPort: number | undefined): object => ({
  name: 'restate',
  image,
  imagePullPolicy: 'Never',
  ports: Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort })),
  env: [
    { name: 'RESTATE_NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    ...Object.entries({
      RESTATE_CLUSTER_NAME: namespace,
      RESTATE_ADVERTISED_ADDRESS: `http://$(RESTATE_NODE_NAME).restate-cluster:${ports.node}`,
      RESTATE_METADATA_CLIENT__ADDRESSES: `["http://restate-cluster:${ports.node}"]`,
      RESTATE_AUTO_PROVISION: 'false',
      RESTATE_LISTEN_MODE: 'tcp',
      RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '256MB',
      RESTATE_DISABLE_TELEMETRY: 'true',
      DO_NOT_TRACK: '1',
    }).map(([name, value]) => ({ name, value })),
  ],
  readinessProbe: {
    httpGet: { path: '/restate/health', port: 'ingress' },
    initialDelaySeconds: 5,
    periodSeconds: 5,
  },
  lifecycle: preStopPort && { preStop: { httpGet: { host: hostAddress, port: preStopPort } } },
  volumeMounts: [
    { name: 'data', mountPath: '/restate-data' },
    { name: 'tmp', mountPath: '/tmp' },
  ],
})
