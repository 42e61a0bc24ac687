const prefixes = ['', 'k', 'm', 'g', 't', 'p']

/** Parses a size in bytes: `500GB`, `32.0 MiB` as Restate prints it, `500Gi` or `500G` as in Kubernetes, or a number of bytes. Null if it is invalid or zero. */
export const parseByteSize = (value: string | number): number | null => {
  const bytes = typeof value === 'number' ? value : parseText(value)
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : null
}

const parseText = (text: string): number => {
  const [, amount, prefix = '', binary] =
    /^(\d+(?:\.\d+)?)\s*(?=[a-z])(?:([kmgtp])(i)?)?(?:b|bytes?)?$/i.exec(text.trim()) ?? []
  const base = binary === undefined ? 1_000 : 1_024
  return Math.round(Number(amount) * base ** prefixes.indexOf(prefix.toLowerCase()))
}
