import { isList, isMap, type FlexValue } from './flex-value.ts'
import { openFlexbuffers } from './open-value.ts'

/**
 * A value as the document that `restatectl metadata put` reads, with exact 64-bit numbers and with its secrets. Null if the bytes cannot be
 * decoded, or if JSON cannot represent all of them.
 */
export const toRestatectlJson = (bytes: Uint8Array): string | null => {
  const opened = openFlexbuffers(bytes)
  return opened.ok && isMap(opened.tree) && fitsJson(opened.tree) ? textOf(opened.tree, '\n') : null
}

const fitsJson = (value: FlexValue): boolean => {
  if (isList(value) || isMap(value)) return [...value.values()].every(fitsJson)
  return typeof value === 'number' ? Number.isFinite(value) : !(value instanceof Uint8Array)
}

const textOf = (value: FlexValue, newline: string): string => {
  const inner = `${newline}  `
  const block = (items: readonly string[]): string =>
    items.length === 0 ? '' : `${inner}${items.join(`,${inner}`)}${newline}`
  if (isList(value)) return `[${block(value.map((item) => textOf(item, inner)))}]`
  if (isMap(value))
    return `{${block(Array.from(value, ([key, item]) => `${JSON.stringify(key)}: ${textOf(item, inner)}`))}}`
  return typeof value === 'bigint' ? String(value) : JSON.stringify(value)
}
