/** The pause that a `Retry-After` header asks for, in seconds or as a date; 0 if there is none. */
export const askedPauseMs = (header: string | undefined, nowMs: number): number => {
  const text = header?.trim() ?? ''
  const ms = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - nowMs
  return ms > 0 ? ms : 0
}
