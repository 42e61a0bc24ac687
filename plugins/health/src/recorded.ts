import type { Fact, RecordedHistory } from '@restate-preflight/core'
import type { Endings } from './silence.ts'

/** What earlier runs have recorded. Without it, the check is skipped, because not every user records runs. */
export const requireRecorded = (
  history: Fact<RecordedHistory>,
  { notApplicable }: Pick<Endings, 'notApplicable'>,
): RecordedHistory =>
  history.status === 'collected'
    ? history.value
    : notApplicable('no earlier run of this cluster was recorded: use --record')
