import type { ClusterConfig } from '@restate-preflight/core/host'
import { firstSet, said, type Layer, type Sourced, type TextReader } from './layers.ts'
import { asText } from './parse-text.ts'
import type { SettingFlags } from './settings.ts'

interface KubernetesInput {
  /** From `--namespace` or its variable. */
  readonly given: Layer<string>
  readonly cluster: Layer<ClusterConfig>
  readonly flags: SettingFlags
  readonly reader: TextReader
}

/** The namespace and the context. The variable for the context only applies to clusters that have a namespace. */
export const kubernetesSettings = ({
  given,
  cluster,
  flags,
  reader,
}: KubernetesInput): Readonly<Record<'namespace' | 'kubeContext', Sourced<string | null>>> => {
  const inCluster = cluster?.origin ?? ''
  const namespace = given ?? said(cluster?.value.namespace, inCluster)
  const contextVariable = reader.variable(['RESTATE_PREFLIGHT_KUBE_CONTEXT'], asText)
  return {
    namespace: firstSet<string | null>([namespace], null),
    kubeContext: firstSet<string | null>(
      [
        reader.flag('kube-context', flags['kube-context'], asText),
        namespace && contextVariable,
        said(cluster?.value.kubeContext, inCluster),
      ],
      null,
    ),
  }
}
