/**
 * The result of `loading`, or an error once the time is over. The timer keeps the process alive, unlike that of `AbortSignal.timeout`:
 * otherwise, Node.js would exit silently while a module waits for a promise that nothing resolves.
 */
export const withDeadline = <T>(loading: Promise<T>, limitMs: number, toError: () => Error): Promise<T> => {
  const late = Promise.withResolvers<never>()
  const timer = setTimeout(() => late.reject(toError()), limitMs)
  return Promise.race([loading, late.promise]).finally(() => clearTimeout(timer))
}
