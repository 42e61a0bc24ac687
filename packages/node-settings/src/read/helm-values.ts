import type { Located } from '@restate-preflight/config'
import { at, type Launch, notUnderstood, openPart, pipeFrom } from './launch.ts'
import { containerLaunch, presetVariables } from './pod-container.ts'

/** Reads values of Restate's Helm chart, also below the key `restate` or `restate-helm` of a parent chart. */
export const helmLaunch = (documents: readonly Located[]): Launch => {
  const all = documents.reduce(merged)
  const values = ofSubchart(all) ?? all
  const { file, line, fields = new Map<string, Located>() } = values
  const foreign = [...fields].filter(([key]) => !keysOfChart.has(key))
  const isOfChart =
    documents.some((one) => namesVariable(ofSubchart(one) ?? one)) ||
    (foreign.length < fields.size / 2 &&
      (at(values, 'image', 'repository')?.text ?? 'restate').includes('restate'))
  if (!isOfChart)
    throw notUnderstood(
      all,
      "this is not a Compose file, a Kubernetes manifest, or values of Restate's Helm chart",
      fix,
    )
  const unread =
    foreign.find(([key]) => /env|config|args|toml/i.test(key))?.[1] ??
    (values === all
      ? undefined
      : documents.find((one) => namesVariable(one) && ofSubchart(one) === undefined))
  if (unread !== undefined)
    throw notUnderstood(unread, 'only the chart shows whether this value changes the settings', fix)
  const byDefault = (text: string): Located => ({ file, line, text })
  const hasEnv = fields.has('env')
  const before = presetVariables({
    POD_NAME: byDefault(openPart),
    SERVICE_NAME: byDefault(openPart),
    RESTATE_NODE_NAME: at(values, 'nodeName') ?? byDefault(openPart),
    RESTATE_LOG_FILTER: at(values, 'logging', 'env_filter') ?? byDefault('info'),
    RESTATE_ADVERTISED_ADDRESS: at(values, 'advertisedAddress') ?? byDefault(`http://${openPart}:5122`),
    ...(!hasEnv && {
      RESTATE_LOG_FORMAT: byDefault('json'),
      RESTATE_CLUSTER_NAME: byDefault('helm-single-node'),
      RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: byDefault('3Gi'),
    }),
  })
  const tag = [at(values, 'image', 'tag'), at(values, 'version')].find((one) => one?.text)
  const repository = at(values, 'image', 'repository')?.text ?? 'restatedev/restate'
  return {
    ...containerLaunch(values, { before }),
    image: tag && { ...tag, text: `${repository}:${tag.text}` },
    replicas: at(values, 'replicaCount'),
    notes: hasEnv ? [] : [`${file} has no env, so the defaults of Restate's chart were assumed.`],
    mounted: () => undefined,
    fix,
  }
}

const fix = pipeFrom('helm template RELEASE CHART -f values.yaml')

/** Helm merges maps, and replaces everything else. */
const merged = (earlier: Located | undefined, later: Located): Located => {
  if (earlier?.fields === undefined || later.fields === undefined) return later
  const changed = [...later.fields].map(([key, value]) => [key, merged(at(earlier, key), value)] as const)
  return { ...earlier, fields: new Map([...earlier.fields, ...changed]) }
}

const namesVariable = (values: Located | undefined): boolean =>
  at(values, 'env')?.items?.some((entry) => at(entry, 'name')?.text?.startsWith('RESTATE_')) === true

const ofSubchart = (document: Located): Located | undefined =>
  at(document, 'restate') ?? at(document, 'restate-helm')

const keysOfChart: ReadonlySet<string> = new Set(
  `advertisedAddress args command env extraInitContainers extraVolumeMounts extraVolumes identityPrivateKey image imagePullSecrets
  logging nameOverride nodeName nodeSelector podAnnotations podLabels podSecurityContext replicaCount resources securityContext service
  serviceAccount serviceMonitor storage tolerations topologySpreadConstraints version`.split(/\s+/),
)
