import type { Report } from '@restate-preflight/engine'

/**
 * The text in which a report is stored: its JSON without the durations, and a second line with them. Each check has another duration in each
 * run, and these would interrupt the long passages that two reports have in common.
 */
export const reportText = (report: Report): string => {
  const durations: string[] = []
  const rest = JSON.stringify(report).replaceAll(
    /("durationMs":)([\d.]+)/g,
    (_, key: string, value: string) => {
      durations.push(value)
      return `${key}~`
    },
  )
  return `${rest}\n${durations.join()}`
}

const durationKey = '"durationMs":'

/** The JSON of the report in a stored text, which can also be plain JSON. It stays in UTF-8, because an export only passes it on. */
export const restoreReportJson = (text: Buffer): Buffer => {
  const end = text.indexOf('\n')
  if (end < 0) return text
  const json = Buffer.allocUnsafe(text.length)
  const durations = text
    .toString('utf8', end + 1)
    .split(',')
    .values()
  let [read, written] = [0, 0]
  // A rare byte is found much faster than a text that starts with a quote.
  for (let at = text.indexOf('~'); at >= 0; at = text.indexOf('~', at + 1)) {
    if (text.toString('utf8', at - durationKey.length, at) !== durationKey) continue
    written += text.copy(json, written, read, at)
    written += json.write(durations.next().value ?? '', written)
    read = at + 1
  }
  return json.subarray(0, written + text.copy(json, written, read, end))
}
