import type { ParseFailure } from '../position/parse-failure.ts'

/** A string, with the colon if it is a key, or a brace. */
const tokens = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g

/**
 * The first key that valid JSON repeats within an object, because `JSON.parse` only keeps the last value. With `root`, only that key of the
 * outermost object and the keys below it count.
 */
export const findDuplicateKey = (text: string, root?: string): ParseFailure | undefined => {
  const objects: Set<string>[] = []
  let section: string | undefined
  for (const { 0: token, 1: quoted = '', 2: colon, index } of text.matchAll(tokens)) {
    if (token === '{') objects.push(new Set())
    if (token === '}') objects.pop()
    if (colon === undefined) continue
    const key = JSON.parse(quoted) as string
    if (objects.length === 1) section = key
    if (objects.at(-1)?.has(key) === true && (root === undefined || section === root))
      return {
        reason: `duplicate key ${quoted}`,
        position: { line: text.slice(0, index).split('\n').length },
      }
    objects.at(-1)?.add(key)
  }
  return undefined
}
