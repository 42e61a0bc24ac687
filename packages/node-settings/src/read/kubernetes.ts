import { posix } from 'node:path'
import type { Located } from '@restate-preflight/config'
import { serversAmong } from './command-line.ts'
import {
  at,
  itemsOf,
  type Launch,
  mountOf,
  notUnderstood,
  openPart,
  pipeFrom,
  type Variable,
} from './launch.ts'
import { readContainerCommand, containerLaunch, presetVariables } from './pod-container.ts'

/** The servers in Kubernetes manifests: each `RestateCluster`, and the containers of workloads with their ConfigMaps. */
export const manifestLaunches = (objects: readonly Located[], file: string): readonly Launch[] => {
  const containers = objects
    .filter((object) => /^(?:StatefulSet|Deployment|DaemonSet|Pod)$/.test(kindOf(object)))
    .flatMap((workload) =>
      itemsOf(at(podOf(workload), 'containers')).map((container) => ({
        ...readContainerCommand(container),
        workload,
        container,
        name: at(container, 'name')?.text ?? '',
        image: at(container, 'image')?.text ?? '',
        keys: at(container, 'env')?.items?.flatMap((entry) => at(entry, 'name')?.text ?? []) ?? [],
      })),
    )
  const servers = serversAmong(containers)
  const clusters = objects.filter((object) => kindOf(object) === 'RestateCluster')
  if (servers.length + clusters.length === 0)
    throw notUnderstood({ file }, 'no RestateCluster, StatefulSet or Deployment runs restate-server')
  for (const object of [...clusters, ...servers.map(({ workload }) => workload)])
    onlyObject(objects, object, kindOf(object), at(object, 'metadata', 'name'))
  return [
    ...clusters.map(operatorLaunch),
    ...servers.map(({ workload, container }) => workloadLaunch(workload, container, objects)),
  ]
}

const kindOf = (object: Located): string => at(object, 'kind')?.text ?? ''

const podOf = (workload: Located): Located | undefined =>
  at(workload, 'spec', 'template', 'spec') ?? at(workload, 'spec')

/** The object with this name in the namespace of `user`. A second one would be a patch. */
const onlyObject = (
  objects: readonly Located[],
  user: Located,
  kind: string,
  name: Located | undefined,
): Located | undefined => {
  const [object, second] = objects.filter(
    (one) =>
      kindOf(one) === kind &&
      at(one, 'metadata', 'name')?.text === name?.text &&
      new Set([one, user].flatMap((each) => at(each, 'metadata', 'namespace')?.text ?? [])).size < 2,
  )
  if (second !== undefined)
    throw notUnderstood(second, `this ${kind} is defined twice`, pipeFrom('kubectl kustomize FOLDER'))
  return object
}

/** Adds the variables by which the operator names the nodes and places their data. */
const operatorLaunch = (cluster: Located): Launch => {
  const [compute, config] = [at(cluster, 'spec', 'compute'), at(cluster, 'spec', 'config')]
  if (compute?.fields === undefined) throw notUnderstood(cluster, 'the RestateCluster has no spec.compute')
  if (config !== undefined && (config.fields ?? config.items) !== undefined)
    throw notUnderstood(config, 'spec.config must be a text with TOML')
  const open = { ...cluster, text: openPart }
  const configPath = '/config/config.toml'
  const before = presetVariables({
    POD_NAME: open,
    POD_NAMESPACE: open,
    POD_ZONE: open,
    RESTATE_CLUSTER_NAME: at(cluster, 'spec', 'clusterName') ?? at(cluster, 'metadata', 'name'),
    RESTATE_NODE_NAME: open,
    RESTATE_BASE_DIR: { ...cluster, text: '/restate-data' },
    RESTATE_CONFIG: config && { ...config, text: configPath },
  })
  const field = at(cluster, 'spec', 'cluster', 'autoProvision')
  const variable = itemsOf(at(compute, 'env')).find(
    (entry) => at(entry, 'name')?.text === 'RESTATE_AUTO_PROVISION',
  )
  return {
    ...containerLaunch(compute, { before }),
    operator:
      field?.text?.toLowerCase() === 'true' ? { field, variable: at(variable, 'value')?.text } : undefined,
    image: at(compute, 'image'),
    replicas: at(compute, 'replicas'),
    mounted: (path) => (path === configPath ? config : undefined),
  }
}

/** The entries of a ConfigMap or a Secret; undefined if it is not among the manifests. */
type EntriesOf = (
  kind: 'ConfigMap' | 'Secret',
  name: Located | undefined,
) => ReadonlyMap<string, Located> | undefined

const addManifest = 'Add the manifest of the ConfigMap or Secret with --extra-file.'

const workloadLaunch = (workload: Located, container: Located, objects: readonly Located[]): Launch => {
  const entriesOf: EntriesOf = (kind, name) => {
    const object = onlyObject(objects, workload, kind, name)
    if (object === undefined) return undefined
    const [encoded = [], plain = []] = (
      kind === 'Secret' ? ['data', 'stringData'] : ['binaryData', 'data']
    ).map((key) => [...(at(object, key)?.fields ?? [])])
    const nested = plain.find(([, value]) => value.items ?? value.fields)
    if (nested !== undefined) throw notUnderstood(nested[1], `the values of a ${kind} must be text`)
    const decoded = encoded.map(
      ([key, { file, line, text = '' }]) =>
        [key, { file, line, text: Buffer.from(text, 'base64').toString() }] as const,
    )
    return new Map([...decoded, ...plain])
  }
  const referred = (valueFrom: Located): string | null | undefined => {
    const reference = at(valueFrom, 'configMapKeyRef')
    const entries = reference && entriesOf('ConfigMap', at(reference, 'name'))
    if (entries === undefined) return undefined
    const value = entries.get(at(reference, 'key')?.text ?? '')
    if (value !== undefined) return value.text ?? ''
    if (at(reference, 'optional')?.text === 'true') return null
    throw notUnderstood(valueFrom, 'the ConfigMap does not have this key', 'Correct the key, and ask again.')
  }
  const before = itemsOf(at(container, 'envFrom')).flatMap((source) => variablesFrom(source, entriesOf))
  return {
    ...containerLaunch(container, { before, referred }),
    image: at(container, 'image'),
    replicas: at(workload, 'spec', 'replicas'),
    mounted: (path) => mountedAt(path, container, itemsOf(at(podOf(workload), 'volumes')), entriesOf),
    fix: addManifest,
  }
}

/** Only the keys of a Secret are used. */
const variablesFrom = (source: Located, entriesOf: EntriesOf): readonly Variable[] => {
  const prefix = at(source, 'prefix')?.text ?? ''
  const secret = at(source, 'secretRef')
  const kind = secret === undefined ? 'ConfigMap' : 'Secret'
  const entries = entriesOf(kind, at(secret ?? at(source, 'configMapRef'), 'name'))
  if (entries === undefined)
    throw notUnderstood(
      source,
      `this ${kind} can set any variable, and is not among the manifests`,
      addManifest,
    )
  return [...entries].map(([key, { file, line, text = '' }]) => ({
    key: prefix + key,
    file,
    line,
    text: secret === undefined ? text : openPart,
  }))
}

const mountedAt = (
  path: string,
  container: Located,
  volumes: readonly Located[],
  entriesOf: EntriesOf,
): Located | undefined => {
  const found = mountOf(
    posix.resolve('/', at(container, 'workingDir')?.text ?? '', path),
    itemsOf(at(container, 'volumeMounts')).map((mount) => ({
      mount,
      target: posix.resolve('/', at(mount, 'mountPath')?.text ?? ''),
    })),
  )
  if (found === undefined || at(found.mount, 'subPathExpr') !== undefined) return undefined
  const inVolume = posix.join(at(found.mount, 'subPath')?.text ?? '', found.rest)
  const volume = volumes.find((one) => at(one, 'name')?.text === at(found.mount, 'name')?.text)
  const files = (at(volume, 'projected', 'sources')?.items ?? [volume]).flatMap((source) => {
    const secret = at(source, 'secret')
    const reference = secret ?? at(source, 'configMap')
    const items = itemsOf(at(reference, 'items'))
    const key =
      items.length === 0
        ? inVolume
        : at(
            items.find((item) => at(item, 'path')?.text === inVolume),
            'key',
          )?.text
    if (reference === undefined || key === undefined) return []
    const entries = entriesOf(
      secret === undefined ? 'ConfigMap' : 'Secret',
      at(reference, 'secretName') ?? at(reference, 'name'),
    )
    return entries?.has(key) === false ? [] : [entries?.get(key)]
  })
  return files.at(-1)
}
