/** A read that starts when it is first needed, and is shared afterwards. */
export const once = <T>(read: () => Promise<T>): (() => Promise<T>) => {
  let started: Promise<T> | undefined
  return () => (started ??= read())
}
