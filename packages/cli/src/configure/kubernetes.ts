import type { Located } from '@restate-preflight/config'
import { flagsIn, type Launch, notUnderstood, openPart, type Variable } from './launch.ts'

/** Reads values of Restate's Helm chart, also below the key `restate` or `restate-helm` of a parent chart. Null for other YAML. */
export const helmLaunch = (document: Located, file: string): Launch | null => {
  const { fields } = document.fields?.get('restate') ?? document.fields?.get('restate-helm') ?? document
  const env = fields?.get('env')
  if (env?.items === undefined) return null
  const ofChart = present(file, {
    RESTATE_NODE_NAME: fields?.get('nodeName') ?? { line: document.line, text: openPart },
    RESTATE_ADVERTISED_ADDRESS: fields?.get('advertisedAddress'),
    RESTATE_LOG_FILTER: fields?.get('logging')?.fields?.get('env_filter'),
  })
  const own = containerVariables(env, file)
  return own.some(({ key }) => key.startsWith('RESTATE_'))
    ? { variables: withDefaults(own, ofChart), mounted: () => undefined }
    : null
}

/** Reads a `RestateCluster`, with the variables by which the operator names the nodes and places their data. */
export const operatorLaunch = ({ fields, line }: Located, file: string): Launch => {
  const spec = fields?.get('spec')?.fields
  const compute = spec?.get('compute')?.fields
  const config = spec?.get('config')
  if (compute === undefined) throw notUnderstood({ file, line }, 'the RestateCluster has no spec.compute')
  if ((config?.fields ?? config?.items) !== undefined)
    throw notUnderstood({ file, line: config?.line ?? line }, 'spec.config must be a text with TOML')
  const ofOperator = present(file, {
    RESTATE_CLUSTER_NAME: spec?.get('clusterName') ?? fields?.get('metadata')?.fields?.get('name'),
    RESTATE_NODE_NAME: { line, text: openPart },
    RESTATE_BASE_DIR: { line, text: '/restate-data' },
    RESTATE_CONFIG: config && { line: config.line, text: configPath },
  })
  const args = compute.get('args')
  const flags = flagsIn(args?.items?.flatMap(({ text }) => text ?? []) ?? [], {
    file,
    line: args?.line ?? line,
  })
  return {
    variables: withDefaults(
      [...containerVariables(compute.get('env'), file), ...flags.variables],
      ofOperator,
    ),
    notes: flags.notes,
    mounted: (path) => (path === configPath ? { file, embedded: { line, text: '', ...config } } : undefined),
  }
}

const configPath = '/config/config.toml'

const present = (file: string, values: Readonly<Record<string, Located | undefined>>): readonly Variable[] =>
  Object.entries(values).flatMap(([key, value]) =>
    value?.text ? { key, file, line: value.line, text: value.text } : [],
  )

const containerVariables = (env: Located | undefined, file: string): readonly Variable[] =>
  (env?.items ?? (env?.fields === undefined ? [] : [env])).map(({ fields, line }) => {
    const [key, value] = [fields?.get('name')?.text, fields?.get('value')]
    if (key === undefined || (value?.items ?? value?.fields) !== undefined)
      throw notUnderstood({ file, line }, 'each entry of env needs a name, and a text as its value')
    return { key, file, line, text: fields?.has('valueFrom') === true ? openPart : (value?.text ?? '') }
  })

/** Kubernetes replaces `$(NAME)` by the value of an earlier variable. */
const withDefaults = (own: readonly Variable[], defaults: readonly Variable[]): readonly Variable[] =>
  [...defaults.filter(({ key }) => !own.some((one) => one.key === key)), ...own].map((variable) => ({
    ...variable,
    text: variable.text?.replaceAll(
      /\$\((\w+)\)/g,
      (_, name) => own.find(({ key, text }) => key === name && !text?.includes('$('))?.text ?? openPart,
    ),
  }))
