import { isRecord } from '../words/unknown-values.ts'
import type { Json } from './scalar.ts'

/** Why elections or placement are frozen (`{"freeze": {"reason": …}}`, since 1.7.0); null if they are not. */
export const freezeReason = (policy: Json): string | null => {
  const freeze = isRecord(policy) ? policy['freeze'] : undefined
  if (!isRecord(freeze)) return null
  const { reason } = freeze
  return typeof reason === 'string' && reason !== '' ? reason : 'none given'
}
