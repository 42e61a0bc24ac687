import type { V1Pod } from '@kubernetes/client-node'
import { minorOf } from '@restate-preflight/core/helpers'
import { environmentOf } from '../restate-pods.ts'
import type { WithNodes } from './question.ts'
import { getsTemplate } from './stateful-set.ts'

/**
 * The settings that this pod is the first to turn on through its variables. As with an upgrade, a denial of a later pod would leave the
 * nodes with different settings. Between two minor versions, the change can be part of a rollback.
 */
export const settingsBegunBy = (seen: WithNodes): readonly string[] => {
  const { change, statefulSet, membership, pods, otherPods } = seen
  if (!('pod' in change) || statefulSet === null || !getsTemplate(statefulSet, change.pod.name)) return []
  const minors = new Set(membership.nodes.flatMap(({ version }) => (version == null ? [] : minorOf(version))))
  if (minors.size > 1) return []
  const running = [change.pod, ...pods, ...otherPods].flatMap((pod) =>
    settingsOnIn(pod.object, pod.container),
  )
  return settingsOnIn(statefulSet.spec?.template ?? {}, change.pod.container).filter(
    (setting) => !running.includes(setting),
  )
}

const settingsOnIn = (pod: V1Pod, containerName: string): readonly string[] => {
  const container = pod.spec?.containers.find(({ name }) => name === containerName)
  return [...(container === undefined ? [] : environmentOf(container, pod))]
    .filter(([name, value]) => name.startsWith('RESTATE_') && value.trim() === 'true')
    .map(([name]) => name.replace('RESTATE_', '').toLowerCase().replaceAll('__', '.').replaceAll('_', '-'))
}
