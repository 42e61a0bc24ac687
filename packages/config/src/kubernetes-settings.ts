import type { ClusterConfig } from '@restate-preflight/core/host'
import { firstSet, said, type Layer, type Parse, type Sourced, type TextReader } from './layers.ts'
import { asText } from './parse-text.ts'
import type { SettingFlags } from './settings.ts'
import { shown } from './validation/mistake.ts'

export const namespaceWords = 'a Kubernetes namespace (lowercase letters, digits and hyphens)'

/** Whether Kubernetes allows this name for a namespace. */
export const isNamespace = (text: string): boolean => /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(text)

export const asNamespace: Parse<string> = (text) =>
  isNamespace(text)
    ? { ok: true, value: text }
    : { ok: false, reason: `${shown(text)} is not ${namespaceWords}` }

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
