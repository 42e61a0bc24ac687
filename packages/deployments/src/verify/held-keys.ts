import { facts, valueOf } from '@restate-preflight/core'
import { stepsToMoveSafely } from '@restate-preflight/core/helpers'
import { shortList } from '@restate-preflight/engine/parts'
import { handlerIsBroken } from './call-rules.ts'
import type { ReleaseRule } from './evidence.ts'
import { listHandlerNames } from './release-words.ts'

/** Calls that fail on other deployments can hold the keys that new calls need. Neither a rollback nor another fix would free them. */
export const keysAreHeld: ReleaseRule = (evidence) => {
  const { snapshot, release } = evidence
  const broken = handlerIsBroken(evidence)?.blame?.broken ?? []
  const failing = (valueOf(snapshot, facts.failingCalls) ?? []).filter(
    ({ service, reason }) => reason !== null && broken.some((one) => one.service === service),
  )
  const { id } = release.deployment
  const pins = new Set(failing.flatMap(({ queued, deployment }) => (queued > 0 ? (deployment ?? id) : [])))
  const areQueued = broken.every(({ trouble }) =>
    trouble?.groups.every(
      ({ state, deployment }) =>
        state === 'behind-failure' || state === 'behind-call' || pins.has(deployment ?? id),
    ),
  )
  if (pins.size === 0 || pins.has(id) || !areQueued) return undefined
  const places = failing.filter(({ deployment }) => pins.has(deployment ?? id))
  const calls = { places, failing: true, withError: true, movable: true }
  const haveSteps = places.every((one) => one.haveSteps === true)
  return {
    result: 'failed',
    rule: 'does-not-work',
    because: `calls to ${listHandlerNames(broken)} wait for keys that failing calls hold on ${shortList([...pins])}`,
    steps: stepsToMoveSafely('these calls', calls, calls, haveSteps),
    waitsFor: null,
  }
}
