/** `my-checks.ts:14` for each call of a stack trace, innermost first. */
const placesIn = ({ stack = '' }: Error): readonly string[] =>
  stack.split('\n').flatMap((line) => /([^/\\(\s]+:\d+):\d+\)?$/.exec(line)?.[1] ?? [])

const fileOf = (place: string): string => place.slice(0, place.lastIndexOf(':'))

/** The file that created an error. In a bundle, it has another name. */
export const fileThatCreated = (error: Error): string => fileOf(placesIn(error)[0] ?? '')

/** The message of an exception with its source location, if known. For an exception in `calledFile`, this is the location of the caller. */
export const messageWithPlace = (thrown: unknown, calledFile: string): string => {
  if (!(thrown instanceof Error)) return String(thrown)
  const place = placesIn(thrown).find((each) => fileOf(each) !== calledFile)
  return place === undefined ? thrown.message : `${thrown.message} (${place})`
}
