import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Check } from '@restate-preflight/core'
import { markdownTable } from '@restate-preflight/core/host'
import { code, referencePage } from './page.ts'
import { untestedAdvice } from './untested-advice.ts'

/** A finding that an end-to-end test has solved. */
interface FaultRecord {
  readonly fault: string
  readonly state: string
  readonly check: string
  readonly message: string
  readonly detectedAfterSeconds: number
  readonly solvedBy: readonly string[]
}

/** The records in `e2e/recorded/faults`, which has a file for each test file. */
export const recordedFaults = (folder: string): readonly FaultRecord[] =>
  readdirSync(folder)
    .toSorted()
    .flatMap((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as readonly FaultRecord[])

/** `docs/reference/fault-matrix.md`: the faults that were provoked on a real cluster, and whether the advice solved them. */
export const faultMatrixPage = (
  folder: string,
  checks: readonly Check[],
  pageOf: (check: Check) => string,
): Promise<string> => {
  const records = recordedFaults(folder)
  const byId = new Map(checks.map((check) => [check.id, check]))
  const linked = (id: string, message: string): string => {
    const check = byId.get(id)
    return `${check === undefined ? id : `[${id}](${pageOf(check)})`} ${code(message)}`
  }
  const tested = new Set(records.map(({ check, message }) => `${check} ${message}`))
  const left = checks
    .flatMap(({ id, messages }) => Object.keys(messages).map((message) => `${id} ${message}`))
    .filter((finding) => !tested.has(finding))
  const explained = new Set(untestedAdvice.flatMap(({ findings }) => findings))
  const groups = [
    ...untestedAdvice,
    { reason: 'Not tested yet', findings: left.filter((finding) => !explained.has(finding)) },
  ].map(({ reason, findings }) => ({
    reason,
    findings: findings.filter((finding) => left.includes(finding)),
  }))
  return referencePage(
    { title: 'Fault matrix', from: 'e2e/recorded/faults' },
    'An end-to-end test provokes each of these faults on a real cluster. It then runs the commands that the finding suggests, does what the text asks an operator to do, and checks that the finding is gone.',
    'Some faults were provoked together. Their cluster state is the one that they caused together.',
    'Detection is the time until a check without re-checks (`--confirm off`) reported the finding. It depends on the machine.',
    markdownTable(
      ['fault', 'cluster state', 'finding', 'detection', 'solved by'],
      records.map(({ fault, state, check, message, detectedAfterSeconds, solvedBy }) => [
        fault,
        state,
        linked(check, message),
        `${detectedAfterSeconds} s`,
        solvedBy.join(' and '),
      ]),
    ),
    '## Findings without such a test',
    ...groups
      .filter(({ findings }) => findings.length > 0)
      .flatMap(({ reason, findings }) => [
        `${reason}:`,
        findings
          .map((finding) => finding.split(' '))
          .map(([id = '', message = '']) => `- ${linked(id, message)}`)
          .join('\n'),
      ]),
  )
}
