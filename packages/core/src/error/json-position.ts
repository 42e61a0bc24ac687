/** Where a text stops being valid JSON. */
export const jsonErrorPosition = (text: string): { readonly line: number; readonly column: number } => {
  const before = text.slice(0, brokenOffset(text)).split('\n')
  return { line: before.length, column: (before.at(-1)?.length ?? 0) + 1 }
}

/** The length of the longest prefix that could still be valid JSON. Needed because some messages of JSON.parse have no offset. */
const brokenOffset = (text: string): number => {
  let sound = 0
  let broken = text.length + 1
  while (broken - sound > 1) {
    const middle = Math.floor((sound + broken) / 2)
    if (isBroken(text.slice(0, middle))) broken = middle
    else sound = middle
  }
  return sound
}

const isBroken = (beginning: string): boolean => {
  try {
    JSON.parse(beginning)
    return false
  } catch (error) {
    const message = error instanceof Error ? error.message : ''
    if (/Unexpected end|Unterminated/.test(message)) return false
    const [, offset] = /at position (\d+)/.exec(message) ?? []
    return offset === undefined || Number(offset) < beginning.length
  }
}
