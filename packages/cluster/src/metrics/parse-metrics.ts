/** A line of the metrics. */
export interface MetricLine {
  readonly name: string
  readonly labels: ReadonlyMap<string, string>
  /** Can be NaN or infinite. */
  readonly value: number
}

/**
 * Parses the wanted metrics in the Prometheus text format, version 0.0.4; null for another format. An invalid line is omitted, so
 * that its metric is missing instead of zero. See docs/adr/0008 for why we have our own parser.
 */
export const parseMetrics = (text: string, wanted: ReadonlySet<string>): readonly MetricLine[] | null => {
  if (!firstLine.test(text)) return null
  const samples: MetricLine[] = []
  for (let start = 0; start < text.length;) {
    const newline = text.indexOf('\n', start)
    const end = newline < 0 ? text.length : newline
    const name = nameAt(text, start)
    // There are thousands of lines, of which we need a few dozen.
    const sample = wanted.has(name)
      ? sampleOf(copyOf(name), copyOf(text.slice(start + name.length, end)))
      : null
    if (sample !== null) samples.push(sample)
    start = end + 1
  }
  return samples
}

/** A slice keeps its whole text in memory, for as long as a result has one of the labels. */
const copyOf = (slice: string): string => Buffer.from(slice).toString()

/** A comment, or a metric name with a value or labels. Other texts start differently. */
const firstLine = /^\s*(?:#|[a-zA-Z_:][\w:]*(?:\{|[ \t]+[-+.\dNI]))/

const namePattern = /[a-zA-Z_:][\w:]*/y

const nameAt = (text: string, start: number): string => {
  namePattern.lastIndex = start
  return namePattern.exec(text)?.[0] ?? ''
}

const labelPattern = /\s*([a-zA-Z_]\w*)\s*=\s*"((?:[^"\\]|\\.)*)"\s*(,|(?=\}))/y
/** The value, and an optional timestamp. */
const valuePattern = /^[ \t]+(\S+)(?:[ \t]+-?\d+)?[ \t\r]*$/

const sampleOf = (name: string, rest: string): MetricLine | null => {
  const labels = new Map<string, string>()
  let position = 0
  if (rest.startsWith('{')) {
    position = 1
    while (rest[position] !== '}') {
      labelPattern.lastIndex = position
      const found = labelPattern.exec(rest)
      const [whole, label, escaped] = found ?? []
      if (whole === undefined || label === undefined || escaped === undefined) return null
      labels.set(label, unescaped(escaped))
      position += whole.length
    }
    position += 1
  }
  const value = numberOf(valuePattern.exec(rest.slice(position))?.[1])
  return value === null ? null : { name, labels, value }
}

const unescaped = (text: string): string =>
  text.replaceAll(/\\(.)/g, (_, character: string) => (character === 'n' ? '\n' : character))

const words: ReadonlyMap<string, number> = new Map([
  ['NaN', Number.NaN],
  ['Inf', Number.POSITIVE_INFINITY],
  ['+Inf', Number.POSITIVE_INFINITY],
  ['-Inf', Number.NEGATIVE_INFINITY],
])

/** `Number` also accepts an empty text and `0x10`, which are invalid here. */
const numberOf = (text: string | undefined): number | null => {
  if (text === undefined) return null
  const word = words.get(text)
  if (word !== undefined) return word
  return /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/.test(text) ? Number(text) : null
}
