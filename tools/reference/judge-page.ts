import { doubtRules, judgeRules, markdownTable, outageRules } from '@restate-preflight/core/host'
import { code, referencePage } from './page.ts'

/** `docs/reference/judge.md`: the rules of the judge of calls. */
export const judgePage = (): Promise<string> =>
  referencePage(
    { title: 'The rules for calls', from: 'packages/core/src/calls/judge' },
    '[Outages](../explanation/outages.md#how-calls-are-judged) explains them with examples. `restate-preflight calls SERVICE/HANDLER` shows the rule that has decided about a handler, and its baseline.',
    '## Rules',
    'The first rule that applies decides. An outage fails `check`. A doubt is at most a medium finding, and keeps `verify` from passing, except for `hanging` and `left-hanging`.',
    markdownTable(
      ['rule', 'result', 'applies if'],
      Object.entries(judgeRules).map(([name, text]) => [
        code(name),
        name in outageRules ? 'outage' : name in doubtRules ? 'doubt' : 'none',
        text,
      ]),
    ),
    'A single call is enough for an outage if it cannot reach its service. A late call stays late if it ends with an error, and errors that take longer than successes count from the start of their calls.',
    '## Calls that cause no outage',
    bullets(exceptions),
    '## Faults that last',
    'The errors and hangs of a release stay an outage until calls recover, or until Restate has deleted the calls from before the fault. An alert reports a recovery only if the calls do better than during the outage. These stay a medium finding while Restate has their calls:',
    bullets([
      'Calls and queues that are stuck for far longer than their handler needs, however many other calls succeed. Timers do not count.',
      'A loop of delayed calls whose last call has failed. If that call succeeded or was cancelled, the loop was ended on purpose.',
    ]),
    '## What the rules can miss',
    bullets(Object.entries(limits).flatMap(([name, texts]) => texts.map((text) => `${code(name)}: ${text}`))),
    '## Change the limits',
    'The setting [`outages`](../how-to/check-your-services.md#set-the-limits-of-a-handler) sets the limits of a handler. [The source](../../packages/core/src/calls/judge/thresholds.ts) has each built-in threshold with its reason.',
  )

const bullets = (texts: readonly string[]): string => texts.map((text) => `- ${text}`).join('\n')

const exceptions = [
  'Cancelled calls, usual waits, and a batch that is being worked off, also by the previous deployment.',
  'Fewer than ten errors of a known kind, if most calls succeed and no release is to blame. They are a medium finding.',
  'Calls that end with 425 or 429, and timeouts (408) of shared handlers and plain services, which can be long polls. `verify` does not pass if their share rises. In an exclusive handler or the `run` of a workflow, a timeout is an error, unless `codes` lists 408.',
  'Polling, for a limited time. Retries count as polling if they have a 4xx or expected code, if the handler regularly succeeds after retries, or if it has a configured `duration`.',
]

const limits = {
  'more-errors': [
    'Partial failures and delays can pass if their share rises by less than ten percentage points, or if they have always affected a minority of the retained calls.',
    'If a handler has only a few dozen retained calls, a short incident can hide a later fault of the same kind until more calls arrive.',
    'Errors in a minority of the calls become usual once Restate has deleted the calls from before the fault. A rise of less than ten points, or of 4xx codes, also becomes usual with the next registration.',
  ],
  'more-refusals': [
    '`check` reports quick refusals with 425 or 429 only for a handler that has not succeeded since its release. The same holds for timeouts of shared handlers and plain services.',
  ],
  'many-retried': [
    'Retries that look like polling pass at first: for 10 minutes with a 4xx code, or for three times as long as the handler usually polls.',
  ],
  'more-late': [
    'A call that can be a long poll is not late until it takes twice as long as the slowest timeout. For expected codes, the limit is twice their 90th percentile, and in the first hour of a release, that of the earlier calls.',
    'If even the quick calls of a handler take more than a minute, `check` notices neither a signal that never arrives nor slow calls that have succeeded.',
    'A slowdown by less than a factor of ten becomes usual once it affects a tenth of the retained calls, except in the first hour of a release.',
    'A call that sleeps is not late, however long its timer is, unless the handler has a `duration`. To find timers, only one journal is read for each group of similar calls.',
  ],
  'new-error': [
    'A rare new error can pass if it looks usual: errors are grouped by their code and the first letter of their message. It can also pass if the handler usually has more than ten kinds of errors.',
  ],
  'more-waits': [
    'Once the share of waits is back to normal, calls that have lost their signal count as usual waits. `calls SERVICE/HANDLER` shows them.',
    'Without a release, a rise can be only a medium finding if more than a tenth of the calls usually wait.',
  ],
  hanging: [
    'Hanging calls need 20 retained successes to compare with. A wait only counts if these came before it, or if a release has ended the fault. It never counts if waits are usual, or if three waits of over a minute have ended. So rare first approvals can be reported until then.',
  ],
  'may-rise': ['A release whose first calls still hang can pass once they make up 2% of its calls or less.'],
  'as-usual': [
    '`check` can take a short streak of successes for a recovery if all affected calls have ended.',
  ],
} satisfies Partial<Record<keyof typeof judgeRules, readonly string[]>>
