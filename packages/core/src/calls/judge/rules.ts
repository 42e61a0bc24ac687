/** The rules that find an outage, in the order in which they are tried. */
export const outageRules = {
  'many-retried': 'A tenth of the calls, or all since the last success, are retried or paused.',
  'more-errors': 'The share of server errors has clearly risen, or is above its configured limit.',
  'mostly-errors': 'Clearly more than half of the calls end with a server error.',
  'more-refusals':
    'The share of 4xx codes has clearly risen: with a release, to a majority, or above its configured limit.',
  'only-refusals': 'Calls end with a 4xx code, and none has ever succeeded.',
  'many-stuck': 'A tenth of the calls, or all since the last success, are in a queue that cannot move.',
  'more-late': 'The share of late calls has clearly risen.',
  'no-success': 'The handler worked, and the calls since its last success fail or hang.',
  'not-recovered':
    'An outage began before the last registration. Its calls are still open, and no successes have ended it.',
} as const

/** The rules that leave a handler in doubt, in the order in which they are tried. */
export const doubtRules = {
  'inherited-queue': 'Calls are late behind a queue from before the release, which is being worked off.',
  'new-error':
    'Calls have an error that the handler has not had before. A 4xx never counts, and a retried error only in the first hour of a release.',
  'returned-error': 'Calls have an error that the handler has only had in an incident.',
  'few-errors': 'A known error has clearly risen without a release, but in few calls, and most succeed.',
  'only-failures': 'Calls have failed since the release, and none has succeeded.',
  'nearly-half': 'More than 40% of the calls end with a server error.',
  'never-answered':
    'Many calls have got neither a step nor a result for minutes, and none has ever ended. `check` is then inconclusive.',
  'not-started': 'Calls do not start, and none has succeeded since the release.',
  unanswered: 'The service has sent nothing for any call, and no call shows how long that may take.',
  'more-waits':
    'The share of calls that wait for a promise or signal has clearly risen. After a release, `check` is then inconclusive.',
  'new-delay': 'The share of late calls has doubled, but that is not a clear outage.',
  'still-retried': 'A few calls have succeeded again, while earlier calls are still retried.',
  'mostly-hanging': 'Most calls hang, and there is no earlier period to compare with.',
  'young-failures': 'Calls have just begun to fail or hang, and none has succeeded since the release.',
  'young-retries': 'A tenth of the calls are retried, but they are too few or too young for an outage.',
  'may-rise': 'A share of bad calls may have risen. More calls will show whether that is chance.',
  hanging:
    'Calls have stood for a minute, and for three times as long as both the limit for late calls and the longest successes.',
  'left-hanging': 'Calls of an earlier release still hang. `verify` does not hold them against this one.',
} as const

/** What each rule of the judge says. */
export const judgeRules = {
  ...outageRules,
  ...doubtRules,
  'as-usual': 'The shares of failed and late calls have not clearly risen.',
  'not-seen': 'No call since the release has a result yet.',
  off: 'The setting `outages` is off for this handler.',
} as const

/** The name of the rule that has decided about a handler. */
export type JudgeRule = keyof typeof judgeRules
