import { type Action, type ActionDraft, preflight, type Snapshot } from '@restate-preflight/core'
import { kubectl } from '@restate-preflight/core/helpers'
import { commandText, podsIn, toAction } from '@restate-preflight/core/host'
import type { KubernetesPlace } from '@restate-preflight/core/model'
import { listQuestionFlags, type Question } from '../question/question.ts'

/** How to carry out a plan: by hand, or automatically. */
export const waysToRun = (question: Question, snapshot: Snapshot): readonly Action[] => {
  const { step, to } = question
  const flags = listQuestionFlags(question)
  const withRun = (text: string, command: string): ActionDraft => ({
    text,
    command: preflight('plan', step === 'restart' ? 'rolling-restart' : step, ...flags, '--run', command),
  })
  const automatic = (): ActionDraft => {
    const { kubernetes } = snapshot
    if (kubernetes !== undefined && step !== 'restart')
      return {
        text: 'Or install the guard, and change the image in the `RestateCluster` or in the values of the Helm chart.',
      }
    return kubernetes !== undefined && areNamedLikePods(snapshot)
      ? withRun('Or let this command do all of it:', restartOfPod(kubernetes))
      : withRun(
          'Or let this command do all of it. Add the command that restarts one node:',
          kubernetes === undefined ? 'ssh {name} …' : 'kubectl delete pod …',
        )
  }
  return [
    ...(to === undefined ? [] : [configureFor(to)]),
    {
      text: 'Before you restart a node, wait until the answer is yes:',
      command: preflight('can-i', step, '<NODE>', ...flags, '--wait', '5m'),
    },
    automatic(),
  ].map(toAction)
}

const configureFor = (to: string): ActionDraft => ({
  text: `First check that ${to} reads all your settings. <SERVER> is its restate-server:`,
  command: preflight('can-i', 'configure', '<FILE>', '--server', '<SERVER>'),
})

const areNamedLikePods = (snapshot: Snapshot): boolean => {
  const pods = podsIn(snapshot)
  return snapshot.nodes.every(({ key, name }) => pods.some((pod) => pod.node === key && pod.name === name))
}

/** Ends when the new pod is ready, as the next pod should not stop before. */
const restartOfPod = ({ namespace, context }: KubernetesPlace): string => {
  const flags = ['-n', namespace, ...(context === null ? [] : ['--context', context])]
  return [['delete'], ['wait', '--for=create'], ['wait', '--for=condition=Ready', '--timeout=10m']]
    .map((words) => commandText(kubectl(...words, 'pod/{name}', ...flags)))
    .join(' && ')
}
