import {
  doubtRules,
  judgeRules,
  markdownTable,
  outageRules,
  thresholdTable,
} from '@restate-preflight/core/host'
import { code, referencePage } from './page.ts'

/** `docs/reference/judge.md`: the rules and thresholds of the judge of calls. */
export const judgePage = (): Promise<string> =>
  referencePage(
    { title: 'The judge of calls', from: 'packages/core/src/calls/judge' },
    '[Outages and releases](../explanation/outages.md#how-calls-are-judged) explains the judge with examples. `restate-preflight calls SERVICE/HANDLER` shows the rule that has decided about a handler, and its baseline.',
    '## Rules',
    'The first rule that applies decides. An outage fails `check`. A doubt is at most a medium finding, and keeps `verify` from passing.',
    markdownTable(
      ['rule', 'result', 'applies if'],
      Object.entries(judgeRules).map(([name, text]) => [
        code(name),
        name in outageRules ? 'outage' : name in doubtRules ? 'doubt' : 'none',
        text,
      ]),
    ),
    '## Thresholds',
    "The setting [`outages`](../how-to/check-your-services.md#set-the-limits-of-a-handler) replaces some of these for a handler. Shares run from 0 to 1, and significance levels are those of Fisher's exact test.",
    markdownTable(
      ['name', 'value', 'reason'],
      Object.entries(thresholdTable).map(([name, [value, reason]]) => [code(name), String(value), reason]),
    ),
  )
