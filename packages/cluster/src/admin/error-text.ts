import { maskText } from '@restate-preflight/core/host'

/** Queries shorten errors to this length or more. */
const maxLength = 300

/** Restate caps this setting at the size limit of messages, which is also its default. */
const uselessHint = "; consider increasing 'worker.invoker.per-invocation-memory-limit'"

/** An error text of the server as it may be shown: its first line without secrets, with at most 300 characters. */
export const errorText = (text: string): string => {
  const line = text.trim().slice(0, 2_000).replace(/\n.*/s, '').replace(uselessHint, '')
  // A URL that was cut before its `@` looks like a host with a port.
  const whole = text.length < maxLength ? line : line.replace(/(?<=:\/\/)[^\s/@]*:[^\s/@]*$/, '***')
  return maskText(whole).slice(0, maxLength)
}
