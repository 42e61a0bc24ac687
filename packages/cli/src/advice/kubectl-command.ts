import type { Command } from '@restate-preflight/core'
import { kubectl } from '@restate-preflight/core/helpers'

/** What kubectl needs to reach a cluster. It has its own defaults for what is null. */
export interface KubectlTarget {
  readonly namespace: string | null
  readonly context: string | null
  readonly statefulSet: string | null
}

/** Where the input of a command comes from. */
export type Stdin = keyof typeof stdinFlags

const stdinFlags = { terminal: ['-it'], pipe: ['-i'], none: [] } as const

/** The flags that a command lacks. It can be about another namespace of the same Kubernetes cluster. */
export const missingKubectlFlags = (args: readonly string[], target: KubectlTarget): readonly string[] => {
  const has = (flag: RegExp): boolean => args.some((arg) => flag.test(arg))
  if (has(/^--$/)) return []
  return kubectlFlags({
    ...target,
    ...(has(/^(?:-n|--namespace|-A|--all-namespaces)/) && { namespace: null }),
    ...(has(/^--(?:context|kubeconfig)/) && { context: null }),
  })
}

/** The flags with which kubectl uses the namespace and the context of the cluster. */
const kubectlFlags = ({ namespace, context }: KubectlTarget): readonly string[] => [
  ...(namespace === null ? [] : ['-n', namespace]),
  ...(context === null ? [] : ['--context', context]),
]

/**
 * Runs the command that follows it in the pod at a fabric address, or else in one that kubectl selects. The image of Restate contains
 * `restatectl` and `restate`, which use the node in that pod. The terminal is for commands that ask for a confirmation.
 */
export const inPod = (target: KubectlTarget, address = '', stdin: Stdin = 'terminal'): Command => {
  const statefulSet = target.statefulSet ?? 'restate'
  const [, pod, owner] = /^https?:\/\/(([a-z0-9-]+)-\d+)[.:]/.exec(address) ?? []
  const where = pod !== undefined && owner === statefulSet ? pod : `statefulset/${statefulSet}`
  return kubectl('exec', ...stdinFlags[stdin], ...kubectlFlags(target), where, '--')
}
