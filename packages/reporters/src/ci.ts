/**
 * The CI formats of commands that run no checks. Such a command describes its report once, as a `CiResult`.
 * @packageDocumentation
 */

import { type Action, counted } from '@restate-preflight/core'
import { handlerKey, truncateToSecond } from '@restate-preflight/core/host'
import { plainStepParts, stepParts } from './finding-text.ts'
import { messageWithSteps, workflowCommandOf } from './github.ts'
import { inline, listItem, table } from './markdown/escape.ts'
import { printable } from './printable.ts'
import { element, escapeXml } from './xml.ts'

export interface CiResult {
  /** For example `verify`. */
  readonly command: string
  readonly result: 'passed' | 'failed' | 'inconclusive'
  /** The result in a sentence, without a full stop. */
  readonly headline: string
  /** Further sentences. */
  readonly details: readonly string[]
  /** Sentences that need attention, whatever the result is. */
  readonly warnings?: readonly string[] | undefined
  readonly cases: readonly CiCase[]
  readonly nextSteps: readonly Action[]
  readonly startedAt: string
  readonly durationMs: number
}

/** One of the things that the command has judged. */
export interface CiCase {
  readonly service: string
  readonly handler: string
  readonly result: 'passed' | 'failed' | 'skipped'
  readonly message: string
}

/** JUnit XML with a case for the whole run, so that a run without other cases does not look like a pass. */
const junit = (original: CiResult): string => {
  const { command, result, headline, details, cases, nextSteps, startedAt, durationMs } = withWarnings(
    printable(original),
  )
  const name = `restate-preflight ${command}`
  const text = escapeXml([headline, ...details, ...nextSteps.map(plainStepParts).flat(2)].join('\n'))
  const ofRun = {
    passed: element('system-out', {}, text),
    failed: element('failure', { type: command, message: headline }, text),
    inconclusive: element('error', { type: 'inconclusive', message: headline }, text),
  }
  const ofCase = ({ result: own, message }: CiCase): string => {
    if (own === 'passed') return element('system-out', {}, escapeXml(message))
    // GitLab shows the text of a failure, and not its attribute.
    return own === 'failed'
      ? element('failure', { type: command, message }, escapeXml(message))
      : element('skipped', { message })
  }
  const having = (wanted: CiCase['result']): number => cases.filter((one) => one.result === wanted).length
  const totals = {
    name,
    tests: cases.length + 1,
    failures: having('failed') + Number(result === 'failed'),
    errors: Number(result === 'inconclusive'),
    skipped: having('skipped'),
    time: (durationMs / 1_000).toFixed(3),
  }
  const body = [
    element('testcase', { classname: 'restate-preflight', name: command, time: totals.time }, ofRun[result]),
    ...cases.map((one) =>
      element('testcase', { classname: one.service, name: handlerKey(one), time: '0.000' }, ofCase(one)),
    ),
  ]
  const suite = element(
    'testsuite',
    { ...totals, timestamp: truncateToSecond(startedAt) },
    `\n${body.map((part) => `  ${part}\n`).join('')}`,
  )
  return `<?xml version="1.0" encoding="UTF-8"?>\n${element('testsuites', totals, `\n${suite}\n`)}\n`
}

/** With these limits, the text fits into a comment on a pull request. */
const maxRows = 30
const maxTextLength = 400

const glyphs = { passed: '✓', failed: '✗', inconclusive: '?', skipped: '–' } as const

const markdown = (original: CiResult): string => {
  const { result, headline, details, cases, nextSteps } = withWarnings(printable(original))
  const safe = (text: string): string =>
    inline(text.length > maxTextLength ? `${text.slice(0, maxTextLength)}…` : text)
  const rows = failedFirst(cases)
    .slice(0, maxRows)
    .map((one) => [glyphs[one.result], safe(handlerKey(one)), safe(one.message)])
  const left = cases.length - rows.length
  const blocks = [
    `## ${glyphs[result]} ${safe(headline)}`,
    ...details.slice(0, maxRows).map(safe),
    details.length > maxRows
      ? `To see ${counted(details.length - maxRows, 'more line')}, use \`-o json\`.`
      : '',
    rows.length === 0 ? '' : table(['', 'handler', 'result'], rows),
    left === 0 ? '' : `To see ${counted(left, 'more handler')}, use \`-o json\`.`,
    // A shortened command could not be copied.
    nextSteps
      .slice(0, maxRows)
      .map(stepParts)
      .map(([text, command], index) => listItem(`${index + 1}.`, inline(text), command))
      .join('\n'),
  ]
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`
}

/** GitHub shows ten annotations of a level. */
const maxFailures = 9

const levels = { passed: 'notice', failed: 'error', inconclusive: 'warning' } as const

const github = (original: CiResult): string => {
  const { command, result, headline, details, warnings = [], cases, nextSteps } = printable(original)
  return [
    workflowCommandOf({
      level: levels[result],
      title: `restate-preflight ${command}`,
      message: messageWithSteps([headline, ...details], nextSteps, (step) =>
        plainStepParts(step).flat().join('\n'),
      ),
    }),
    ...cases
      .filter((one) => one.result === 'failed')
      .slice(0, maxFailures)
      .map((one) => workflowCommandOf({ level: 'error', title: handlerKey(one), message: one.message })),
    ...warnings
      .slice(0, maxFailures)
      .map((message) =>
        workflowCommandOf({ level: 'warning', title: `restate-preflight ${command}`, message }),
      ),
  ]
    .map((line) => `${line}\n`)
    .join('')
}

/** The reporters by the name of their format. */
export const ciFormats = { junit, markdown, github } as const

const failedFirst = (cases: readonly CiCase[]): readonly CiCase[] =>
  cases.toSorted((a, b) => Number(b.result === 'failed') - Number(a.result === 'failed'))

const withWarnings = ({ warnings = [], details, ...rest }: CiResult): CiResult => ({
  ...rest,
  details: [...warnings.map((text) => `Warning: ${text}`), ...details],
})
