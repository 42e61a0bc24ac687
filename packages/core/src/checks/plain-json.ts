import { isAsynchronous } from './asynchronous.ts'

/**
 * The JSON text of a value; undefined if it has none. JSON would silently change other objects: a Date becomes a text, a Set an empty object, and NaN null.
 * A check that compares them would then pass.
 * @throws TypeError for anything but texts, finite numbers, booleans, null, lists and plain objects.
 */
export const plainJson = (value: unknown): string | undefined => {
  let firstProblem: string | undefined
  // Continues after a problem, so that no rejected promise in the value ends the process.
  const text = JSON.stringify(value, function (this: Readonly<Record<string, unknown>>, name, item: unknown) {
    // `item` has been converted already.
    const problem = problemOf(this[name])
    if (problem === null) return item
    firstProblem ??= `${name === '' ? 'it' : `\`${name}\``} is ${problem}`
    return null
  })
  if (firstProblem !== undefined) throw new TypeError(firstProblem)
  return text
}

const problemOf = (value: unknown): string | null => {
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value)
  if (typeof value !== 'object' || value === null || isPlain(value)) return null
  return isAsynchronous(value)
    ? 'a Promise; is an `await` missing?'
    : `a ${value.constructor.name}; use texts, numbers, booleans, lists and plain objects`
}

/** Also for objects from other contexts. */
const isPlain = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value)
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null
}
