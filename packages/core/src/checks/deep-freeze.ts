/**
 * Freezes values, to detect code that changes its input.
 * @packageDocumentation
 */

/** Freezes a value with all its contents, so that changing it throws an error. */
export const deepFreeze = <T>(value: T): T => {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value)
    for (const part of Object.values(value)) deepFreeze(part)
  }
  return value
}
