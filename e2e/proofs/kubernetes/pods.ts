import { createInterface } from 'node:readline'
import { until } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { namespace, podLabel, podNames, type Stage } from './stage.ts'

export interface Pod {
  readonly name: string
  readonly uid: string
  readonly isTerminating: boolean
  readonly isRunning: boolean
  readonly isReady: boolean
  /** Its process has been restarted, and is not ready. */
  readonly isCrashing: boolean
}

export interface Pods extends AsyncDisposable {
  all(): readonly Pod[]
}

const fields = [
  '{.type}',
  '{.object.metadata.name}',
  '{.object.metadata.uid}',
  '{.object.metadata.deletionTimestamp}',
  '{.object.status.containerStatuses[0].state.running.startedAt}',
  '{.object.status.containerStatuses[0].ready}',
  '{.object.status.containerStatuses[0].restartCount}',
]

/** Follows the pods of Restate, and calls `onChange` with each new state. */
export const watchPods = async ({ kubernetes }: Stage, onChange: (pod: Pod) => void): Promise<Pods> => {
  const pods = new Map<string, Pod>()
  const output = `jsonpath=${fields.join(',')}{"\\n"}`
  const watching = execa({ env: kubernetes.env, buffer: false, reject: false, stderr: 'inherit' })`
    kubectl get pods -n ${namespace} -l ${podLabel} --watch --output-watch-events -o ${output}`
  createInterface(watching.stdout).on('line', (line) => {
    const [type, name = '', uid = '', deletedAt, startedAt, ready, restarts] = line.split(',')
    const isTerminating = type === 'DELETED' || deletedAt !== ''
    const pod = {
      name,
      uid,
      isTerminating,
      isRunning: !isTerminating && startedAt !== '',
      isReady: !isTerminating && ready === 'true',
      isCrashing: Number(restarts) > 0 && ready !== 'true',
    }
    pods.set(name, pod)
    onChange(pod)
  })
  await until('all pods are listed', () => pods.size === podNames.length)
  return {
    all: () => [...pods.values()],
    [Symbol.asyncDispose]: async () => {
      watching.kill()
      await watching
    },
  }
}
