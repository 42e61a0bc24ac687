import { exitCodes } from '@restate-preflight/engine'
import { markdownTable } from '@restate-preflight/core/host'
import { code, referencePage } from './page.ts'

/** The meaning of each code, and what to do. The compiler requires an entry for each. */
const meanings: { readonly [Name in keyof typeof exitCodes]: readonly [meaning: string, action: string] } = {
  passed: ['the check passed, or the condition of `wait` is met', 'continue'],
  failed: ['the check failed because of findings', 'read the findings, and follow their steps'],
  usage: [
    'invalid usage, configuration or plugin; nothing was checked',
    'fix the problem that the message names',
  ],
  inconclusive: [
    'a required check could not run, or nothing shows that the partitions or a handler work',
    'make sure that all nodes can be reached, then check again',
  ],
  waitDeadline: [
    '`can-i` answers "not now", `wait` timed out, or waiting cannot help until an operator acts',
    'read what the cluster is waiting for',
  ],
  unsafe: ['the requested operation is not safe', 'read the reason'],
  internal: [
    'internal error',
    'report it, see [reporting a problem](../how-to/capture-a-cluster.md#report-a-problem)',
  ],
  interrupted: ['interrupted by Ctrl-C; the report is partial', 'run again'],
  terminated: ['interrupted by SIGTERM; the report is partial', 'run again'],
}

/** `docs/reference/exit-codes.md`. */
export const exitCodesPage = (): Promise<string> =>
  referencePage(
    { title: 'Exit codes', from: 'packages/engine/src/report/verdict.ts' },
    'The exit code is the same for every output format. The JSON report contains it in `gate.exitCode`. If a required check could not run, the exit code is 3, or 1 if a finding fails the gate.',
    markdownTable(
      ['code', 'name', 'meaning', 'what to do'],
      (Object.keys(exitCodes) as (keyof typeof exitCodes)[])
        .toSorted((a, b) => exitCodes[a] - exitCodes[b])
        .map((name) => [String(exitCodes[name]), code(name), ...meanings[name]]),
    ),
    '`restate-preflight help COMMAND` lists the exit codes of a command. To use them in a pipeline, see [gating a pipeline](../how-to/gate-a-pipeline.md).',
  )
