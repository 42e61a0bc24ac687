import type { Report } from '@restate-preflight/engine'
import { parsed } from './pack.ts'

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

/** The report in a stored text, which can also be plain JSON; null if it is damaged. */
export const parseStoredReport = (text: string | null): Report | null => {
  const [rest = '', list = ''] = text?.split('\n') ?? []
  const durations = list.split(',').values()
  return parsed(rest.replaceAll('"durationMs":~', () => `"durationMs":${durations.next().value}`))
}
