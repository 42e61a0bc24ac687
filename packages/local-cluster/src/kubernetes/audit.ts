import { readFile } from 'node:fs/promises'

/** A deletion or an eviction of a pod, as the API server has recorded it. */
export interface StopRequest {
  readonly pod: string
  readonly user: string
  readonly isDryRun: boolean
  /** The message if a webhook has denied the request, or could not be asked under `failurePolicy: Fail`. */
  readonly denial: string | null
  /** A webhook could not be asked, and `failurePolicy: Ignore` has let the request pass. */
  readonly isUnchecked: boolean
  readonly durationMs: number
}

/** Makes the API server record one line for each such request. */
export const auditPolicy = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [
    { level: 'Request', verbs: ['delete'], resources: [{ resources: ['pods'] }] },
    { level: 'Request', verbs: ['create'], resources: [{ resources: ['pods/eviction'] }] },
  ],
} as const

export const readStopRequests = async (log: string): Promise<readonly StopRequest[]> => {
  // What follows the last line break is still being written.
  const lines = (await readFile(log, 'utf8').catch(() => '')).split('\n').slice(0, -1)
  return lines.map((line) => stopRequestOf(JSON.parse(line) as AuditEvent))
}

interface AuditEvent {
  readonly user: { readonly username: string }
  readonly objectRef: { readonly name: string }
  readonly requestObject?: { readonly dryRun?: readonly string[] }
  readonly responseStatus: { readonly message?: string }
  readonly annotations?: Readonly<Record<string, string>>
  readonly requestReceivedTimestamp: string
  readonly stageTimestamp: string
}

const stopRequestOf = (event: AuditEvent): StopRequest => {
  const { message = '' } = event.responseStatus
  return {
    pod: event.objectRef.name,
    user: event.user.username,
    isDryRun: event.requestObject?.dryRun !== undefined,
    denial: message.includes('webhook') ? message : null,
    isUnchecked: Object.keys(event.annotations ?? {}).some((key) => key.startsWith('failed-open.')),
    durationMs: Date.parse(event.stageTimestamp) - Date.parse(event.requestReceivedTimestamp),
  }
}
