import type { ErrorRecord } from '@restate-preflight/core'
import { toErrorRecord } from '@restate-preflight/core/host'

/** A thrown error as the error of a fact. Reports put its message into their own sentences. */
export const factError = (thrown: unknown): ErrorRecord => {
  const record = toErrorRecord(thrown)
  const message = record.message
    .replace(/^(?!Kubernetes)./, (first) => first.toLowerCase())
    .replace(/\.$/, '')
  return { ...record, message }
}
