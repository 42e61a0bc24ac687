import { once } from 'node:events'

interface Deadline<T> {
  readonly limitMs: number
  /** Ends the wait earlier. */
  readonly signal?: AbortSignal
  /** Gives the result, or throws, if the work has not ended in time. */
  readonly whenLate: () => T
}

/**
 * Waits for the work until a deadline. The signal of the work is aborted once the wait is over. The timer keeps the process alive, unlike
 * that of `AbortSignal.timeout`: otherwise, Node.js would exit silently while a module waits for a promise that nothing resolves.
 */
export const withDeadline = async <T>(
  work: (signal: AbortSignal) => Promise<T>,
  { limitMs, signal, whenLate }: Deadline<T>,
): Promise<T> => {
  const end = new AbortController()
  const ended = signal === undefined ? end.signal : AbortSignal.any([signal, end.signal])
  const timer = setTimeout(() => end.abort(), limitMs)
  const over = ended.aborted ? Promise.resolve() : once(ended, 'abort')
  try {
    return await Promise.race([over.then(whenLate), work(ended)])
  } finally {
    clearTimeout(timer)
    end.abort()
  }
}
