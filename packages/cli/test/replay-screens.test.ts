import { errorRecord } from '@restate-preflight/core'
import {
  replayForCi,
  type ReplayGroup,
  replayPretty,
  type ReplayReport,
} from '@restate-preflight/deployments'
import { reportSchemaVersion } from '@restate-preflight/engine'
import { expect, it } from 'vitest'

const group = (fields: Partial<ReplayGroup>): ReplayGroup => ({
  service: 'Order',
  handler: 'run',
  verdict: 'fits',
  cause: null,
  step: null,
  reason: null,
  calls: ['inv_1', 'inv_2'],
  ...fields,
})

const report: ReplayReport = {
  schemaVersion: reportSchemaVersion,
  tool: { name: 'restate-preflight', version: '0.0.0' },
  run: { adminUrl: 'http://restate:9070', startedAt: '2026-01-01T00:00:00.000Z', durationMs: 1 },
  cluster: { versions: ['1.8.1'] },
  copy: { address: 'http://localhost:9081', sdk: 'restate-sdk-typescript/1.17.2' },
  deployment: null,
  verdict: 'does-not-fit',
  exitCode: 1,
  because: '2 of 6 open calls cannot continue on this code',
  calls: { open: 6, fit: 2, doNotFit: 2, unknown: 2, leftOut: 0 },
  noStepExecuted: true,
  groups: [
    group({ verdict: 'does-not-fit', reason: 'step 2 was a sleep, and is now the run "scan"' }),
    group({ handler: 'import', verdict: 'unknown', reason: 'the journal is larger than 8 MiB' }),
    group({}),
  ],
  error: null,
  notes: [],
  nextSteps: [{ text: 'Change the code.' }],
}

const pretty = (fields: Partial<ReplayReport>, verbose = false) =>
  replayPretty({ ...report, ...fields }, { width: 100, verbose })

it('shows the calls that do not fit or are unknown', () => {
  expect(pretty({})).toBe(`✗ 2 of 6 open calls cannot continue on this code. No step was executed.
  Order/run, 2 calls: step 2 was a sleep, and is now the run "scan".
  Order/import, 2 calls, unknown: the journal is larger than 8 MiB.
  → Change the code.

  Cluster: http://restate:9070 · Restate 1.8.1
`)
})

it('shows the example of the guide as in the golden file', async () => {
  const calls = Array.from({ length: 8 }, (_, index) => `inv_${index}`)
  const screen = replayPretty(
    {
      ...report,
      because: '8 of 214 open calls cannot continue on this code',
      notes: [
        'Code outside of steps has run in the copy, with the payloads of real calls.',
        'A replay cannot tell steps apart that have no name, or the same name. Other code must keep the steps of open calls, and understand their input and promises. Otherwise they can end with wrong results, or fail if an SDK option ends them after a mismatch.',
        'The calls that cannot continue are pinned to dp_14Ls, and safe as long as the original code runs there.',
      ],
      groups: report.groups.slice(0, 1).map((one) => ({ ...one, calls })),
      nextSteps: [
        {
          text: 'Change the code so that it repeats the recorded steps, or let these calls end on the code that they started on.',
        },
      ],
    },
    { width: 80 },
  )
  await expect(`${'── replay http://localhost:9081 '.padEnd(80, '─')}\n${screen}`).toMatchFileSnapshot(
    './screens/replay.txt',
  )
})

it('shows further groups, those that fit, and IDs only with -v', () => {
  const groups = [...Array.from({ length: 11 }, () => report.groups[0] as ReplayGroup), group({})]
  expect(pretty({ groups })).toContain('… and 1 more group (use -v')
  expect(pretty({ groups }, true)).toContain('Order/run, 2 calls: can continue.\n    inv_1 inv_2\n')
})

it('promises nothing for an SDK that is not tested', () => {
  expect(pretty({ noStepExecuted: null })).not.toContain('executed')
  expect(pretty({ noStepExecuted: false })).toContain('A step may have been executed.')
})

it('shows an error, and no control characters', () => {
  expect(pretty({ error: errorRecord('RP4035', { message: 'HTTP\u001b[2J 401' }) })).toMatch(
    /RP4035: HTTP\P{Cc}* 401/u,
  )
})

it('has a case for each handler in the CI formats', () => {
  expect(replayForCi(report)).toMatchObject({
    result: 'failed',
    cases: [
      {
        handler: 'run',
        result: 'failed',
        message: '2 calls: step 2 was a sleep, and is now the run "scan". 2 calls: can continue.',
      },
      { handler: 'import', result: 'skipped' },
    ],
  })
})
