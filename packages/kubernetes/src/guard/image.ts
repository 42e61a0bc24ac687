import { isBefore, minorOf } from '@restate-preflight/core/helpers'
import { findPodNode } from './pod-nodes.ts'
import type { WithNodes } from './question.ts'
import { getsTemplate } from './stateful-set.ts'

/**
 * The version with which the pod comes back, if it is the first pod of an upgrade; otherwise undefined. If a node already runs that version
 * or a newer one, this is a rollback or a later pod, and a denial would leave the cluster with two versions.
 */
export const upgradeBegunBy = (seen: WithNodes): string | undefined => {
  const { change, statefulSet, membership } = seen
  if (!('pod' in change) || statefulSet === null || !getsTemplate(statefulSet, change.pod.name))
    return undefined
  const { object, container, name } = change.pod
  const [before, after] = [object.spec, statefulSet.spec?.template.spec].map((spec) =>
    imageOf(spec?.containers.find((one) => one.name === container)?.image),
  )
  const to = after?.version
  if (to === undefined || to === before?.version) return undefined
  // An image that the user builds can have its own numbers.
  const running = findPodNode(name, seen)?.version
  const countsLikeRestate =
    after?.isOfficial === true ||
    (running != null && before?.version !== undefined && minorOf(before.version) === minorOf(running))
  const isFirst = membership.nodes.every(
    ({ isRegistered, version }) => !isRegistered || isBefore(version, to),
  )
  return countsLikeRestate && isFirst ? to : undefined
}

interface Image {
  readonly isOfficial: boolean
  /** Undefined for a tag such as `latest`, and for a digest without a tag. */
  readonly version: string | undefined
}

/** Reads `registry:5000/restatedev/restate:v1.8.1-suffix@sha256:…`. The tag `1.8` counts as its first release. */
const imageOf = (reference = ''): Image => {
  const [, repository = '', tag = ''] = /^([^@]*?)(?::([^:/@]*))?(?:@.*)?$/.exec(reference) ?? []
  const [, minor, patch = '0'] = /^v?(\d{1,4}\.\d{1,4})(?:\.(\d{1,4}))?(?:$|[-_])/.exec(tag) ?? []
  return {
    isOfficial: /(?:^|\/)restatedev\/restate$/.test(repository),
    version: minor === undefined ? undefined : `${minorOf(minor)}.${Number(patch)}`,
  }
}
