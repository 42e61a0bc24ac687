import { defineCheck, facts, type Severity } from '@restate-preflight/core'
import { elapsed, errorCodes, stepsToInspect, whyNotReady } from '@restate-preflight/core/helpers'
import type { OperatorResource } from '@restate-preflight/core/model'

const details = 'For {age}. Reason: {reason}.'

export const operatorReady = defineCheck({
  id: 'services/operator-ready',
  should: 'the RestateCluster and its RestateDeployments are Ready',
  tags: ['kubernetes'],
  phase: 'always',
  facts: { pods: facts.pods },
  absence: { handled: ['pods'] },
  settleMs: 0,
  required: false,
  options: {
    rolloutSeconds: {
      type: 'integer',
      default: 300,
      minimum: 0,
      maximum: 86_400,
      summary: 'how long a resource may wait to become Ready, in seconds',
    },
  },
  messages: {
    'cluster-not-ready': {
      summary: 'The RestateCluster {name} is not Ready',
      details,
      impact: 'The operator registers no new version of a RestateDeployment that has `register.cluster`.',
    },
    'deployment-not-ready': {
      summary: 'The RestateDeployment {name} is not Ready',
      details,
      impact: 'Its newest version may not be registered, or may lack pods.',
    },
  },
  run({ look, now, options, lifecycle, report, unknown, notApplicable }) {
    const read = look('pods')
    if (read.status === 'unavailable')
      return read.error.code === errorCodes.notInSnapshot
        ? notApplicable('the cluster was not read through Kubernetes: use --namespace')
        : unknown(read.error)
    const { resources = [], unread = [] } = read.value.operator ?? {}
    const unready = resources.filter(({ state }) => state !== 'ready')
    for (const resource of unready.slice(0, maxFindings)) {
      const { kind, name, namespace, since } = resource
      const ageMs = Math.max(0, Date.parse(now) - Date.parse(since))
      report(
        kind === 'RestateCluster' ? 'cluster-not-ready' : 'deployment-not-ready',
        { name, age: elapsed(ageMs), reason: whyNotReady(resource) },
        {
          key: namespace === null ? name : `${namespace}/${name}`,
          severity: severityOf(resource, ageMs / 1_000, options.rolloutSeconds),
          fix: [...remedyFor(resource), ...stepsToInspect(resource)],
        },
      )
    }
    if (unready.length > 0) return
    // The permissions are optional. An unknown result would fail the audits of users who lack them.
    const [first] = unread
    const broken = unread.find(({ error }) => error.code !== errorCodes.missingKubernetesPermission)
    if (broken !== undefined) unknown(broken.error)
    if (first !== undefined) notApplicable(`not checked: ${first.error.message}`)
    if (resources.length === 0) notApplicable('no resource of restate-operator was found')
    // A pass would count as knowledge about a cluster that could not be read.
    if (lifecycle.state === 'no-contact') notApplicable('the resources are Ready, but no node answers')
  },
})

const maxFindings = 100

/** The operator tries again 30 seconds after an error, so the error has then repeated. */
const errorSeconds = 60

const severityOf = ({ kind, state }: OperatorResource, seconds: number, rolloutSeconds: number): Severity => {
  if (seconds < (state === 'failed' ? errorSeconds : rolloutSeconds)) return 'info'
  return kind === 'RestateCluster' && state === 'failed' ? 'high' : 'medium'
}

const remedyFor = ({ kind, state, reason }: OperatorResource): readonly string[] => {
  if (reason === null) return ['Check that restate-operator is running.']
  if (reason === 'ClusterNotReady')
    return ['Make the RestateCluster Ready. The operator then continues by itself.']
  return state === 'failed' ? [`Fix the cause of the error, or undo the last change of the ${kind}.`] : []
}
