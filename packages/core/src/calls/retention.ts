import type { Handler, Service } from '../model/index.ts'
import { restateDurationMs } from '../words/quantities.ts'

/** Even a busy caller can pause for less than this. With a shorter retention, a handler without calls may still be in use. */
export const minRetentionMs = 3_600_000

/** How long Restate keeps an ended call without an idempotency key. Source: `compute_retention`. */
export const retentionMsOf = (service: Service, { kind, journalRetention }: Handler): number =>
  restateDurationMs(
    (kind === 'workflow' ? service.workflowRetention : (journalRetention ?? service.journalRetention)) ?? '0',
  )
