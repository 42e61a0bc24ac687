/**
 * Advice for nodes that run in Kubernetes.
 * @packageDocumentation
 */

import { type Action, type ActionDraft, commandOf, type ServerTask, toAction } from '../steps/action.ts'
import { type Command, kubectl } from '../steps/command.ts'
import { facts } from '../facts/facts.ts'
import type { PodView } from '../model/pods.ts'
import { dayMs } from '../words/quantities.ts'
import { type Snapshot, valueOf } from '../snapshot/snapshot.ts'

/** Further pods are only in the snapshot. */
export const maxPodsInAdvice = 3

/** The pods of a snapshot, with their last exit only if it is a crash of the last day. Kubernetes keeps it for as long as the pod exists. */
export const podsIn = (snapshot: Snapshot): readonly PodView[] =>
  (valueOf(snapshot, facts.pods)?.pods ?? []).map((pod) => {
    const { exitCode = 0, at = null } = pod.lastExit ?? {}
    const isRecent = at === null || Date.parse(snapshot.endedAt) - Date.parse(at) < dayMs
    return exitCode !== 0 && isRecent ? pod : { ...pod, lastExit: null }
  })

/** The pods that crash or cannot start, if Restate runs in no pod. */
export const failingPods = (pods: readonly PodView[]): readonly PodView[] => {
  if (pods.some(({ status }) => ['Running', 'Terminating', 'NodeLost'].includes(status))) return []
  return pods.filter(({ status, lastExit }) =>
    status === lastExit?.reason ? lastExit.exitCode !== 0 : /BackOff|Err|Invalid/.test(status),
  )
}

/** Pods that fail together usually have one cause, so the steps name the first. */
export const stepsForFailingPods = (pods: readonly PodView[]): readonly Action[] => [
  ...pods.slice(0, 1).map(stepToDiagnose),
  toAction(
    'Correct the `RestateCluster` or the values of the Helm chart. Then delete the pods that still fail, because a StatefulSet may not replace them.',
  ),
]

/** A step, and what it asks to do with the servers of some nodes. */
export interface ServerStep {
  readonly action: Action
  readonly tasks: readonly ServerTask[] | undefined
  /** Node keys; undefined if the operator has to choose the nodes. */
  readonly nodes: readonly string[] | undefined
  /** The metadata key that it writes. */
  readonly writes?: string | undefined
}

/** The steps with the `kubectl` commands for their tasks. Without pods, they stay as they are. */
export const stepsInPods = (steps: readonly ServerStep[], all: readonly PodView[]): readonly Action[] =>
  distinctSteps(
    steps.flatMap(({ action, tasks = [], nodes }) => {
      const pods = all.filter(({ node }) => node !== null && (nodes?.includes(node) ?? true))
      if (pods.length === 0) return action
      if (!tasks.includes('start')) return withCommands(action, tasks, pods)
      // Kubernetes starts the server, so the task is to find out why it has not.
      const running = tasks.length > 1 ? pods.filter(({ status }) => status === 'Running') : []
      const others = pods.filter((pod) => !running.includes(pod)).slice(0, maxPodsInAdvice)
      return [
        ...others.map(stepToDiagnose),
        ...(running.length > 0 ? withCommands(action, tasks, running) : []),
      ]
    }),
  )

/** The first of all steps with the same text and command. A step that uses a file stays, because the file can have changed. */
export const distinctSteps = <Step extends ActionDraft>(steps: readonly Step[]): readonly Step[] => [
  ...new Map(
    steps.map((step, index) => [usesFile(commandOf(step)) ? index : JSON.stringify(step), step]),
  ).values(),
]

const usesFile = (command: Command | string | undefined): boolean =>
  typeof command === 'object' &&
  (command.inputFile !== undefined || ['grep', 'tee'].includes(command.program) || usesFile(command.input))

/** The first command joins the step, unless that has its own. */
const withCommands = (
  action: Action,
  tasks: readonly ServerTask[],
  pods: readonly PodView[],
): readonly Action[] => {
  const [first, ...others] = tasks.flatMap((task) => stepForTask(task, pods) ?? [])
  if (first === undefined) return [action]
  if (action.command !== undefined) return [action, first, ...others]
  return [toAction({ text: `${action.text} ${first.text}`, command: commandOf(first) ?? '' }), ...others]
}

const stepForTask = (task: ServerTask, pods: readonly PodView[]): Action | undefined => {
  const existing = pods.filter(({ status }) => status !== 'Missing')
  // Without its kubelet, the deletion of a pod does not end.
  const reachable = existing.filter(({ status }) => status !== 'NodeLost')
  switch (task) {
    case 'start':
    case 'stop':
      return undefined
    case 'inspect':
      return stepFor(existing, 'To see the volumes, limits and events of the pod', (name) =>
        kubectl('describe', 'pod', name),
      )
    case 'read-log':
      return stepFor(
        reachable.filter(({ status, lastExit }) => status === 'Running' || lastExit !== null),
        'To read the log',
        (name) => kubectl('logs', name),
      )
    case 'restart':
      return stepFor(
        reachable,
        reachable.length > 1 ? 'To restart one pod at a time' : 'To restart the pod',
        (name) => kubectl('delete', 'pod', name),
      )
    case 'configure':
      return toAction({
        text: 'In Kubernetes, change the `RestateCluster` or the values of the Helm chart. This restarts all pods, and only the guard checks that each can stop. To follow the rollout:',
        command: kubectl('rollout', 'status', 'statefulset', statefulSetOf(pods[0]?.name ?? '')),
      })
  }
}

/** Each command is for a single pod, because pods that are deleted together can take a quorum with them. */
const stepFor = (
  pods: readonly PodView[],
  purpose: string,
  commandFor: (name: string) => Command,
): Action | undefined => {
  const names = pods.map(({ name }) => name)
  const [first] = names
  if (first === undefined) return undefined
  if (names.length === 1) return toAction({ text: `${purpose}:`, command: commandFor(first) })
  const choices = names.length > maxPodsInAdvice ? `a name such as ${first}` : names.join(' or ')
  return toAction({ text: `${purpose}, use ${choices} as <POD>:`, command: commandFor('<POD>') })
}

const statefulSetOf = (pod: string): string => pod.replace(/-\d+$/, '')

/** How to find out why a pod does not run, has crashed, or runs without answering. */
export const stepToDiagnose = ({ name, status, lastExit, kubeNode }: PodView): Action => {
  if (status === 'Missing')
    return toAction({
      text: `Check the replicas and the events of the StatefulSet of ${name}:`,
      command: kubectl('describe', 'statefulset', statefulSetOf(name)),
    })
  if (status === 'NodeLost')
    return toAction({
      text: `Start ${kubeNode}, or restore its network. To see its state:`,
      command: kubectl('describe', 'node', kubeNode ?? '<NODE>'),
    })
  if (lastExit === null)
    return toAction(
      status === 'Running'
        ? { text: `Read the log of ${name}:`, command: kubectl('logs', name, '--tail', '50') }
        : { text: `Read the events of ${name}:`, command: kubectl('describe', 'pod', name) },
    )
  // Until the container is restarted, the one that ended is not the previous one.
  const previous = status === lastExit.reason ? [] : ['--previous']
  return toAction(
    lastExit.reason === 'OOMKilled'
      ? {
          text: `Raise the memory limit of ${name}, or lower \`rocksdb-total-memory-size\`. To see the limit:`,
          command: kubectl('describe', 'pod', name),
        }
      : { text: `Read why ${name} ended:`, command: kubectl('logs', name, ...previous, '--tail', '50') },
  )
}
