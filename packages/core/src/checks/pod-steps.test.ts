import { describe, expect, it } from 'vitest'
import { type ActionDraft, actionText } from '../steps/action.ts'
import { restatectl } from '../steps/command.ts'
import type { PodView } from '../model/pods.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { renderMessage } from './render-message.ts'

const podsWith = (...statuses: readonly string[]): readonly PodView[] =>
  statuses.map((status, index) => ({
    name: `shop-${index}`,
    node: `N${index + 1}`,
    status,
    message: null,
    restarts: 0,
    lastExit: null,
    kubeNode: 'worker',
    zone: null,
  }))

const running = podsWith('Running', 'Running', 'Running')

const stepsFor = (fix: readonly ActionDraft[], nodes: readonly string[], pods = running) =>
  renderMessage(
    { summary: '', fix },
    nodes.map((node) => ({ node })),
    nodeNames([]),
    pods,
  ).actions

const textsFor = (...args: Parameters<typeof stepsFor>) => stepsFor(...args).map(actionText)

const restart: ActionDraft = { text: 'Restart {node}.', tasks: ['restart'], on: '{node}' }

describe('a step with tasks', () => {
  it('is only its text if the node has no pod', () => {
    expect(stepsFor([restart], ['N2'], [])).toEqual([{ text: 'Restart N2.' }])
    expect(stepsFor([restart], ['N4'])).toEqual([{ text: 'Restart N4.' }])
  })

  it('gets a command for each task', () => {
    expect(textsFor([{ ...restart, tasks: ['read-log', 'restart'] }], ['N2'])).toEqual([
      'Restart N2. To read the log: `kubectl logs shop-1`',
      'To restart the pod: `kubectl delete pod shop-1`',
    ])
  })

  it('keeps its own command', () => {
    expect(textsFor([{ ...restart, text: 'Compare:', command: restatectl('status') }], ['N1'])).toEqual([
      'Compare: `restatectl status`',
      'To restart the pod: `kubectl delete pod shop-0`',
    ])
  })

  it('never deletes several pods with one command', () => {
    expect(textsFor([restart], ['N1', 'N3'])).toEqual([
      'Restart N1 and N3. To restart one pod at a time, use shop-0 or shop-2 as <POD>: `kubectl delete pod <POD>`',
    ])
  })

  it('lets the operator choose among all pods if it names no nodes', () => {
    const many = podsWith(...Array<string>(5).fill('Running'))
    expect(textsFor([{ text: 'Check the leader.', tasks: ['read-log'] }], ['N1'], many)).toEqual([
      'Check the leader. To read the log, use a name such as shop-0 as <POD>: `kubectl logs <POD>`',
    ])
  })

  it.each([
    ['Missing', []],
    ['NodeLost', ['kubectl describe pod shop-0']],
    ['Pending', ['kubectl describe pod shop-0', 'kubectl delete pod shop-0']],
  ])('has only commands that work for a pod with the status %s', (status, commands) => {
    const steps = stepsFor(
      [{ ...restart, tasks: ['inspect', 'read-log', 'restart'] }],
      ['N1'],
      podsWith(status),
    )
    expect(steps.flatMap(({ command }) => command ?? [])).toEqual(commands)
  })

  it('to start servers is replaced for the pods that do not run', () => {
    const step: ActionDraft = { text: 'Start or restart it.', tasks: ['start', 'restart'], on: '{node}' }
    expect(textsFor([step], ['N1', 'N2'], podsWith('Pending', 'Running'))).toEqual([
      'Read the events of shop-0: `kubectl describe pod shop-0`',
      'Start or restart it. To restart the pod: `kubectl delete pod shop-1`',
    ])
  })

  it('to change a setting leads to the rollout of the StatefulSet', () => {
    expect(stepsFor([{ text: 'Set `location`.', tasks: ['configure'] }], ['N1'])).toEqual([
      {
        text: expect.stringMatching(/^Set `location`\. In Kubernetes, .* restarts all pods/),
        command: 'kubectl rollout status statefulset shop',
      },
    ])
  })
})
