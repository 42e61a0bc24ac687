import { type Action, facts } from '@restate-preflight/core'
import { actionText } from '@restate-preflight/core/host'
import type { PodView } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { judge } from './judge.ts'

/** The steps of two checks and of the state, if N1, N2 and N3 have these pods. */
const adviceFor = async (cluster: ClusterBuilder, ...pods: readonly Partial<PodView>[]) => {
  const usual = { status: 'Running', message: null, restarts: 0, lastExit: null, zone: null }
  const snapshot = cluster
    .set(facts.pods, {
      pods: pods.map((pod, index) => ({
        ...usual,
        name: `restate-${index}`,
        node: `N${index + 1}`,
        kubeNode: `worker-${index}`,
        ...pod,
      })),
      error: null,
    })
    .build()
  const { findings, cluster: state } = await judge(snapshot, {
    select: ['health/node-alive', 'health/partition-led'],
  })
  const texts = (steps: readonly Action[]) => steps.map(actionText)
  return {
    ...Object.fromEntries(findings.map(({ check, actions }) => [check, texts(actions)])),
    state: texts(state.lifecycle.nextSteps),
  }
}

const crash = { reason: 'Error', exitCode: 1, at: null }

it('does not ask to start servers, but shows why Kubernetes has not', async () => {
  const cluster = clusterBuilder().down('N2', 'RP2506').down('N3', 'RP2506')
  const advice = await adviceFor(
    cluster,
    {},
    { status: 'CrashLoopBackOff', lastExit: crash },
    { status: 'Missing' },
  )
  expect(advice).toMatchInlineSnapshot(`
    {
      "health/node-alive": [
        "Read why restate-1 ended: \`kubectl logs restate-1 --previous --tail 50\`",
        "Check the replicas and the events of the StatefulSet of restate-2: \`kubectl describe statefulset restate\`",
        "If n2 (N2) and n3 (N3) do not start or are permanently gone, see how to repair or remove them: \`restate-preflight explain health/node-alive\`",
      ],
      "health/partition-led": [
        "Read why restate-1 ended: \`kubectl logs restate-1 --previous --tail 50\`",
        "Check the replicas and the events of the StatefulSet of restate-2: \`kubectl describe statefulset restate\`",
      ],
      "state": [
        "Read why restate-1 ended: \`kubectl logs restate-1 --previous --tail 50\`",
        "Check the replicas and the events of the StatefulSet of restate-2: \`kubectl describe statefulset restate\`",
      ],
    }
  `)
})

it('restarts the pod of a node that hangs', async () => {
  expect(await adviceFor(clusterBuilder().down('N3', 'RP3001'), {}, {}, {})).toMatchInlineSnapshot(`
    {
      "health/node-alive": [
        "If n3 (N3) has just started, wait, because a node answers only after it has opened its data. Otherwise, check whether the process is suspended, swapping, or out of disk space or CPU time. A restart can hide the cause. To see the volumes, limits and events of the pod: \`kubectl describe pod restate-2\`",
        "Before you restart n3 (N3), ask whether that is safe: \`restate-preflight can-i restart N3\`",
        "If n3 (N3) does not recover, restart restate-server on it. If it does not stop within a minute, kill it with SIGKILL. To restart the pod: \`kubectl delete pod restate-2\`",
      ],
      "health/partition-led": [
        "Before you restart n3 (N3), ask whether that is safe: \`restate-preflight can-i restart N3\`",
        "Restart restate-server on n3 (N3). To restart the pod: \`kubectl delete pod restate-2\`",
      ],
      "state": [
        "Before you restart n3 (N3), ask whether that is safe: \`restate-preflight can-i restart N3\`",
        "n3 (N3) at http://127.0.0.1:5003: if it has just started, wait until it has opened its data. Otherwise, check whether its process is suspended, swapping or out of disk space. Restart it if it does not recover. To see the volumes, limits and events of the pod: \`kubectl describe pod restate-2\`",
        "To restart the pod: \`kubectl delete pod restate-2\`",
      ],
    }
  `)
})

it('reads the log of a pod that runs without answering, and can restart it', async () => {
  expect(await adviceFor(clusterBuilder().down('N3'), {}, {}, {})).toMatchInlineSnapshot(`
    {
      "health/node-alive": [
        "Read the log of restate-2: \`kubectl logs restate-2 --tail 50\`",
        "If it runs but does not answer on its own host either, restart it. To restart the pod: \`kubectl delete pod restate-2\`",
        "If it answers there, check whether this machine can reach http://127.0.0.1:5003.",
        "If n3 (N3) does not start or is permanently gone, see how to repair or remove it: \`restate-preflight explain health/node-alive\`",
      ],
      "health/partition-led": [
        "Restart restate-server on n3 (N3). To restart the pod: \`kubectl delete pod restate-2\`",
      ],
      "state": [
        "n3 (N3) at http://127.0.0.1:5003: start the node, restart it if it hangs, or restore its network connection. If it is permanently gone, remove it from the cluster. To read the log: \`kubectl logs restate-2\`",
        "To restart the pod: \`kubectl delete pod restate-2\`",
      ],
    }
  `)
})
