// Runs in a pod with `automountServiceAccountToken: true`, whose account may get StatefulSets and list PodDisruptionBudgets.
// Set `tls.ca` of the collector to /var/run/secrets/kubernetes.io/serviceaccount/ca.crt.
import { readFile } from 'node:fs/promises'
import { defineCheck, defineFact, definePlugin, facts } from 'restate-preflight'

type Labels = Record<string, string>
interface StatefulSet {
  status: { readyReplicas?: number }
  spec: { template: { metadata: { labels?: Labels } } }
}
interface DisruptionBudgets {
  items: { spec: { selector?: { matchLabels?: Labels; matchExpressions?: unknown[] } } }[]
}

const pods = defineFact(
  'acme.pods',
  async ({ http, options: { api, namespace, statefulSet, tokenFile } }) => {
    // Kubernetes renews the token, so it is read every time.
    const headers = { authorization: `Bearer ${(await readFile(tokenFile, 'utf8')).trim()}` }
    const read = <T>(group: string, path: string) =>
      http.json<T>(`${api}/apis/${group}/v1/namespaces/${namespace}/${path}`, { headers })

    const { status, spec } = await read<StatefulSet>('apps', `statefulsets/${statefulSet}`)
    const { items: budgets } = await read<DisruptionBudgets>('policy', 'poddisruptionbudgets')
    const labels = spec.template.metadata.labels ?? {}
    const covers = (wanted: Labels = {}) =>
      Object.entries(wanted).every(([name, value]) => labels[name] === value)
    return {
      ready: status.readyReplicas ?? 0,
      hasBudget: budgets.some(
        ({ spec: { selector } }) => selector && !selector.matchExpressions && covers(selector.matchLabels),
      ),
    }
  },
  {
    options: {
      api: 'https://kubernetes.default.svc',
      namespace: 'restate',
      statefulSet: 'restate',
      tokenFile: '/var/run/secrets/kubernetes.io/serviceaccount/token',
    },
  },
)

const podsReady = defineCheck({
  id: 'acme/pods-ready',
  should: 'every registered node has a ready pod',
  severity: 'high',
  facts: { pods, configuration: facts.nodesConfiguration },
  settleMs: 10_000,
  run({ facts, report }) {
    const { ready } = facts.pods
    const { length } = facts.configuration.nodes
    if (ready < length)
      report(`Only ${ready} of ${length} registered nodes have a ready pod`, {
        fix: ['Check the pods.', 'Remove nodes that are permanently gone from the cluster.'],
      })
  },
})

const hasDisruptionBudget = defineCheck({
  id: 'acme/has-disruption-budget',
  should: 'a PodDisruptionBudget covers the pods',
  facts: { pods },
  run({ facts, report }) {
    if (!facts.pods.hasBudget)
      report('No PodDisruptionBudget covers the pods', {
        impact: 'Kubernetes may drain several nodes at once, and the cluster may lose its quorum.',
        fix: 'Create a PodDisruptionBudget with `maxUnavailable: 1`.',
      })
  },
})

export default definePlugin('acme', [podsReady, hasDisruptionBudget])
