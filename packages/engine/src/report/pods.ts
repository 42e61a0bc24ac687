import { counted, type Finding } from '@restate-preflight/core'
import { distinctSteps, maxPodsInAdvice, stepToDiagnose } from '@restate-preflight/core/host'
import type { PodView } from '@restate-preflight/core/model'

/** Adds what is wrong with the pods of the nodes to a finding about these nodes, and how to find out more. */
export const withPods = (finding: Finding, pods: readonly PodView[]): Finding => {
  const troubled = pods
    .filter(({ node }) => finding.targets.some(({ kind, id }) => kind === 'node' && id === node))
    .filter(({ status, lastExit }) => status !== 'Running' || lastExit !== null)
    .slice(0, maxPodsInAdvice)
  if (troubled.length === 0) return finding
  return {
    ...finding,
    details: [finding.details, ...troubled.flatMap(sentencesOf)].join(' ').trim(),
    actions: distinctSteps([...troubled.map(stepToDiagnose), ...finding.actions]),
  }
}

const sentencesOf = ({ name, status, message, restarts, lastExit, kubeNode }: PodView): readonly string[] => {
  if (status === 'Missing') return [`The pod ${name} does not exist.`]
  if (status === 'NodeLost') return [`The Kubernetes node ${kubeNode} of the pod ${name} does not respond.`]
  const restarted = restarts === 0 ? '' : ` after ${counted(restarts, 'restart')}`
  return [
    `The pod ${name} has the status ${status}${restarted}${message === null ? '' : `: ${message.replace(/\.$/, '')}`}.`,
    ...(lastExit === null
      ? []
      : [`Its container last ended with ${lastExit.reason} (exit code ${lastExit.exitCode}).`]),
  ]
}
