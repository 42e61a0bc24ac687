import { hostname } from 'node:os'
import type { CoreV1Event } from '@kubernetes/client-node'
import { errorRecord } from '@restate-preflight/core'
import { toErrorRecord } from '@restate-preflight/core/host'
import type { Admission, AdmissionRequest } from './admission.ts'
import type { Observers } from './admit.ts'
import type { Guard } from './guard.ts'

/** The chart sends updates of ConfigMaps with this label to the guard. */
const label = 'restate-preflight/self-test'
const answer = 'restate-preflight was reached'

const pauseMs = 10_000
const pauseAfterFailureMs = 3_000
/** A single call can meet a pod that is just starting or stopping. */
const failuresToReport = 3
const repeatEventAfterMs = 300_000

/** The answer to a self-test; null for any other request. */
export const selfTestAnswer = ({ resource }: AdmissionRequest): Admission | null =>
  resource.resource === 'configmaps' ? { isAllowed: true, warning: answer } : null

/**
 * Makes the API server call the guard regularly, until the signal fires. With `failurePolicy: Ignore`, nothing else shows that a firewall, a
 * certificate or a deleted webhook has switched the guard off.
 */
export const keepTesting = async (
  guard: Guard,
  { metrics, log, onError }: Observers,
  signal: AbortSignal,
): Promise<void> => {
  const { clock } = guard
  let failures = 0
  let reportedAtMs = -Infinity
  for (;;) {
    await clock.sleep(failures > 0 && failures < failuresToReport ? pauseAfterFailureMs : pauseMs, signal)
    const problem = await problemOfCall(guard, signal)
    if (signal.aborted) return
    if (problem === null) {
      if (failures >= failuresToReport) log('The API server reaches the guard again.')
      metrics.reachable.set(1)
      failures = 0
      reportedAtMs = -Infinity
    } else if (++failures >= failuresToReport) {
      const message = `The API server does not reach the guard, so stops of Restate's pods are not checked. ${problem}`
      metrics.reachable.set(0)
      onError(errorRecord('RP1279', { message }))
      if (clock.now() - reportedAtMs < repeatEventAfterMs) continue
      reportedAtMs = clock.now()
      await reportUnreachable(guard, `${message} (RP1279)`).catch((error: unknown) =>
        onError(toErrorRecord(error)),
      )
    }
  }
}

/**
 * Records the event GuardUnreachable for the StatefulSet.
 * @throws PreflightError RP2501 to RP2504.
 */
export const reportUnreachable = async ({ api, settings, clock }: Guard, message: string): Promise<void> => {
  const { namespace, statefulSet: name } = settings
  const at = new Date(clock.now())
  const body: CoreV1Event = {
    metadata: { generateName: `${name}.` },
    involvedObject: { apiVersion: 'apps/v1', kind: 'StatefulSet', namespace, name },
    type: 'Warning',
    reason: 'GuardUnreachable',
    message,
    source: { component: 'restate-preflight-guard', host: hostname() },
    count: 1,
    firstTimestamp: at,
    lastTimestamp: at,
  }
  await api.request({ verb: 'create', resource: 'events', namespace, body })
}

/** A dry run, so the ConfigMap stays as it is. */
const problemOfCall = async ({ api, settings }: Guard, signal: AbortSignal): Promise<string | null> => {
  const { namespace, state: name } = settings
  const warnings: string[] = []
  try {
    await api.request({
      verb: 'update',
      resource: 'configmaps',
      namespace,
      name,
      query: { dryRun: 'All' },
      body: { metadata: { name, labels: { [label]: name } } },
      onWarning: (warning) => warnings.push(warning),
      signal,
    })
  } catch (error) {
    return toErrorRecord(error).message
  }
  return warnings.some((warning) => warning.includes(answer))
    ? null
    : 'The ValidatingWebhookConfiguration was deleted or changed.'
}
