import assert from 'node:assert/strict'
import type { Action } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { until } from '@restate-preflight/local-cluster/harness'
import type { PlanReport } from '@restate-preflight/maintenance'
import { untilSettled } from './restate.ts'
import { namespace, type Stage } from './stage.ts'

/** Breaks pods, and runs the `kubectl` commands that the findings suggest, until the cluster works again. */
export const followAdvice = async (stage: Stage): Promise<void> => {
  await untilSettled(stage)
  await stage.kubernetes.signal('SIGSTOP', '-n', namespace, 'restate-2')
  assert.deepEqual(await runSteps(stage, await stepsOf(stage, 'health/node-alive', 'hung')), [
    'kubectl describe pod restate-2',
    'kubectl delete pod restate-2',
  ])
  await stage.kubectl('wait', 'pod/restate-2', '--for=create')
  await untilSettled(stage)

  await stage.kubectl('scale', 'statefulset/restate', '--replicas=1')
  await stage.kubectl('wait', 'pod/restate-1', 'pod/restate-2', '--for=delete', '--timeout=2m')
  const steps = await stepsOf(stage, 'health/metadata-quorum', 'quorum-lost')
  assert.doesNotMatch(JSON.stringify(steps), /restate-server/)
  assert.deepEqual(await runSteps(stage, steps), Array(2).fill('kubectl describe statefulset restate'))
  await stage.kubectl('scale', 'statefulset/restate', '--replicas=3')
  await stage.kubectl('rollout', 'status', 'statefulset/restate', '--timeout=5m')
  await untilSettled(stage)
}

/** The command with which `plan rolling-restart` offers to restart all pods. */
export const suggestedRestart = async (stage: Stage): Promise<string> => {
  const { stdout } = await stage.shell(`restate-preflight plan rolling-restart -n ${namespace} -o json`)
  return (JSON.parse(stdout) as PlanReport).nextSteps.at(-1)?.command ?? assert.fail(stdout)
}

/** Waits for a finding. */
const stepsOf = async (stage: Stage, check: string, message: string): Promise<readonly Action[]> => {
  let steps: readonly Action[] | undefined
  await until(`${check} reports ${message}`, async () => {
    const { stdout } = await stage.shell(
      `restate-preflight check ${check} -n ${namespace} --settle 0 --confirm off -o json || true`,
    )
    steps = (JSON.parse(stdout) as Report).findings.find((finding) => finding.message === message)?.actions
    return steps !== undefined
  })
  return steps ?? []
}

/** Returns the `kubectl` commands without the namespace and the context. A question before a restart has to get a yes. */
const runSteps = async (stage: Stage, steps: readonly Action[]): Promise<readonly string[]> => {
  const commands = steps.flatMap(({ command }) => command ?? [])
  for (const command of commands) await stage.shell(command)
  const own = commands.filter((command) => command.startsWith('kubectl '))
  return own.map((command) => command.replace(` -n ${namespace} --context test`, ''))
}
