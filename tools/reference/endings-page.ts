import { endingEffects } from '@restate-preflight/core/helpers'
import { markdownTable } from '@restate-preflight/core/host'
import { code, referencePage } from './page.ts'

const work = {
  delayedSends: 'delayed sends that are not due yet',
  oneWayCalls: 'one-way calls',
  callees: 'calls that it waits for',
  awakeables: 'awakeables',
} as const

/** `docs/reference/endings.md`: what Restate's commands do to the work of a call. */
export const endingsPage = (): Promise<string> =>
  referencePage(
    { title: 'Cancel, kill or restart a call', from: 'packages/core/src/calls/endings.ts' },
    'A kill also ends everything that a call has sent. To list that first:',
    '```sh\nrestate-preflight calls Cart/add --failing --children --ids\n```',
    'This is what each command of `restate invocations` does to the work of a call. It was measured on Restate 1.7.12 and 1.8.1 with the TypeScript SDK, and the warnings in reports come from it.',
    markdownTable(
      ['work of the call', ...Object.keys(endingEffects).map(code)],
      Object.entries(work).map(([kind, name]) => [
        name,
        ...Object.values(endingEffects).map((effects) => effects[kind as keyof typeof work]),
      ]),
    ),
    [
      '- A kill goes on through the children of children. A deleted send leaves no trace.',
      '- A cancellation only reaches a call that waits for Restate or runs a step. A handler that throws outside of a step fails again.',
      '- A terminal error ends a call, and keeps what it has sent. So does a retry policy with `onMaxAttempts: kill`.',
      '- Restate accepts the completion of an awakeable whose call has ended, and drops it. After a restart, the awakeables have new IDs.',
      '- `restart-as-new` runs an ended call again from its input, on the latest deployment, and behind the calls that wait for its key. It needs a journal retention, and does not work for any handler of a workflow.',
    ].join('\n'),
  )
