import { hostname } from 'node:os'
import type { CoreV1Event } from '@kubernetes/client-node'
import type { GuardDecision } from './decide.ts'
import type { Guard } from './guard.ts'

/** A drain asks every 5 s, which would push all other events out of `kubectl describe`. */
const repeatAfterMs = 60_000

/** Returns a function that records a decision as an event of its pod or StatefulSet. It throws PreflightError RP2501 to RP2504. */
export const eventRecorder = ({ api, settings: { namespace }, clock }: Guard) => {
  const recent = new Map<string, number>()
  return async (decision: GuardDecision): Promise<void> => {
    const nowMs = clock.now()
    for (const [key, atMs] of recent) if (nowMs - atMs >= repeatAfterMs) recent.delete(key)
    const event = eventOf(decision, namespace)
    // Measured times differ between two decisions that are otherwise the same.
    const key = JSON.stringify(event).replaceAll(/\d+ ms/g, '')
    if (recent.has(key)) return
    recent.set(key, nowMs)
    const at = new Date(nowMs)
    const body: CoreV1Event = { ...event, count: 1, firstTimestamp: at, lastTimestamp: at }
    await api.request({ verb: 'create', resource: 'events', namespace, body })
  }
}

const eventOf = (
  { attempt, change, result, rule, message }: GuardDecision,
  namespace: string,
): CoreV1Event => {
  const { operation, name, user } = attempt
  const isScaleDown = operation === 'scale-down'
  const uid = change?.operation === 'scale-down' ? change.before.metadata?.uid : change?.pod.uid
  const suffix = rule === 'override' ? 'Unsafe' : suffixes[result]
  return {
    metadata: { generateName: `${name}.` },
    involvedObject: {
      apiVersion: isScaleDown ? 'apps/v1' : 'v1',
      kind: isScaleDown ? 'StatefulSet' : 'Pod',
      namespace,
      name,
      uid: uid ?? '',
    },
    type: suffix === 'Allowed' ? 'Normal' : 'Warning',
    reason: `${isScaleDown ? 'ScaleDown' : 'Stop'}${suffix}`,
    message: `${message} (${operation} by ${user})`,
    source: { component: 'restate-preflight-guard', host: hostname() },
  }
}

const suffixes = { allowed: 'Allowed', denied: 'Denied', warned: 'Unsafe' } as const
