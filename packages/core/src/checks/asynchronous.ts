/** Whether a result is a promise, of a function that must be synchronous. Its failure is ignored, so that it does not end the process. */
export const isAsynchronous = (result: unknown): boolean => {
  if (!isThenable(result)) return false
  void result.then(undefined, () => undefined)
  return true
}

const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function'
