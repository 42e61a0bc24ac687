import { defineCheck, facts, list } from '@restate-preflight/core'
import { errorCodes, failingPods, firstOf, stepsForFailingPods } from '@restate-preflight/core/helpers'

export const podsRun = defineCheck({
  id: 'health/pods-run',
  should: 'the pods of the cluster do not all crash or fail to start',
  tags: ['nodes', 'kubernetes'],
  severity: 'critical',
  phase: 'always',
  facts: { pods: facts.pods },
  absence: { handled: ['pods'] },
  settleMs: 0,
  required: false,
  explains: [errorCodes.podNotRunning, errorCodes.noNodeAvailable],
  messages: {
    'all-fail': {
      summary: 'Restate runs in no pod',
      details: 'Pods that crash or cannot start: {pods}.',
      impact: 'All calls fail until the pods run again.',
    },
  },
  run({ look, lifecycle, report, unknown, notApplicable }) {
    const read = look('pods')
    if (read.status === 'unavailable')
      return read.error.code === errorCodes.notInSnapshot
        ? notApplicable('the cluster was not read through Kubernetes: use --namespace')
        : unknown(read.error)
    if (lifecycle.state !== 'no-contact') return
    const failing = failingPods(read.value.pods)
    // A pass would count as knowledge about a cluster that could not be read.
    if (failing.length === 0) return notApplicable('no node answers, but the pods do not all fail')
    const pods = [...Map.groupBy(failing, ({ status }) => status)].map(
      ([status, same]) =>
        `${list(
          firstOf(
            same.map(({ name }) => name),
            5,
          ),
        )} (${status})`,
    )
    report('all-fail', { pods: pods.join('; ') }, { fix: stepsForFailingPods(failing) })
  },
})
