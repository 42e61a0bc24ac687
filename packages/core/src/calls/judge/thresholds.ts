/** Every threshold of the judge, with its reason. Shares run from 0 to 1, and significance levels are those of Fisher's exact test. */
const thresholdTable = {
  // Classify the calls
  lateFactor: [3, 'A call is late after this multiple of the usual duration. Ordinary calls vary by less.'],
  freshSeconds: [
    2,
    'A late call also takes this much longer than usual. Shorter delays come from any busy machine.',
  ],
  timeoutFactor: [
    2,
    'A long poll is late after this multiple of its timeout, because it may follow another one.',
  ],
  usualWaitSeconds: [10, 'If calls usually take this long, a wait is part of their work.'],
  longWaitSeconds: [
    60,
    'If calls usually take this long, they may wait for a person or a date, for any time.',
  ],
  timerRepeats: [
    3,
    'A call may sleep for this multiple of its longest timer. An endless loop of sleeps is a hang.',
  ],
  firstCallSeconds: [600, 'Without a past, calls may poll or stand in a queue for this time.'],
  pollingShare: [0.05, 'A handler polls if this share of its ordinary successes came after retries.'],
  nextAttemptSeconds: [
    90,
    "After the longest pause of Restate's default retry policy, each retried call has met the new code.",
  ],

  // Choose the baseline
  newReleaseSeconds: [
    3_600,
    'For this time, a release is held to the calls before it. Then its durations become usual, but a rise of errors does not.',
  ],
  usualQuantile: [
    0.9,
    'The usual duration is the one within which this share of the calls succeeds, so that it includes a slow minority.',
  ],
  slowedShare: [
    0.75,
    'If this share of the calls of a release is late by the earlier median, that median is the usual duration.',
  ],
  quickQuantile: [
    0.2,
    'A call waits if it is late by the duration of this share of the successes. Most successes may have waited.',
  ],
  usualWaitShare: [
    0.02,
    'Waits are part of the work of a handler if this share of its ordinary calls has them.',
  ],
  firstWaitShare: [
    0.1,
    'Without earlier waits, a handler that is not a workflow needs this share. Fewer may be lost signals.',
  ],
  minBaselineCalls: [10, 'Fewer calls do not show what is usual.'],
  quickestCalls: [
    20,
    'The best duration is that of the quickest blocks of calls with this many together. A smoke test makes fewer.',
  ],
  substantialShare: [
    0.2,
    'These blocks, and the best period, must also have this share of the good calls, or they may be luck.',
  ],
  substantialCalls: [
    100,
    'This many calls are always enough for that, so that a long fault does not become usual.',
  ],
  ordinaryFactor: [
    10,
    'Blocks up to this many times slower than the best duration are ordinary. The load of real services varies that much.',
  ],
  incidentChance: [
    1e-3,
    'A period is an incident if chance explains its excess over the best period less often than this.',
  ],
  cycleSeconds: [
    7_200,
    'A period that has come and gone belongs to the rhythm of the handler if it lasted this long, or had a substantial share of the calls.',
  ],
  cycleShare: [0.25, 'With this share of bad calls or more, such a period is still an incident.'],
  pastOdds: [
    50,
    'An earlier period must make the calls this many times more likely. It is low, so that short incidents are found.',
  ],
  presentOdds: [1_000, 'The same for the present period, which can raise an alarm.'],
  learningSeconds: [20, 'Without an earlier period, the errors of this first time belong to the handler.'],
  maxErrorKinds: [10, 'With more kinds of errors, the texts are too varied to call one of them new.'],

  // Compare
  outageSeconds: [
    10,
    'An outage lasts longer than a quick restart. This is the default of `after` in the setting `outages`.',
  ],
  outageCalls: [
    3,
    'Fewer calls may all have had a bad input. This is the default of `calls` in the setting `outages`.',
  ],
  manyCalls: [
    10,
    'Refusals, mixed failures and, without a release, slow successes and known errors need this many calls. One user can cause a few.',
  ],
  largeRise: [0.1, 'Shares drift in the course of a day, so an outage needs this rise.'],
  releaseRise: [0.01, 'This rise is enough if it began with a new release.'],
  minOddsRatio: [
    1.5,
    'The odds of failing must rise by this factor. With millions of calls, any drift is significant.',
  ],
  totalChance: [1e-3, 'The significance level if no call failed before, and all fail now.'],
  clearChance: [
    1e-4,
    'The level for a rise at a release, or above a fixed share. The test is repeated at each read.',
  ],
  firstChance: [
    1e-5,
    'The level for the first bad calls of a handler. Searching for their beginning finds more rises by chance.',
  ],
  searchedChance: [1e-6, 'The level for all other rises, whose baseline was searched for too.'],
  blameChance: [
    0.01,
    'The level at which an outage is worse than the time just before the release, or a small rise of waits is in doubt.',
  ],
  doubtfulChance: [0.05, 'Below this level, a rise is not passed, and earlier bad calls count as one burst.'],
  firstRise: [0.02, 'If no call failed before, a release does not pass while more than this share does.'],
  nearlyHalf: [0.4, 'A larger share of errors may be the majority after a few more calls.'],
  warmUpSeconds: [
    30,
    'A fault this soon after a release began with it. A backlog or a leak takes a moment to show.',
  ],
  batchShare: [
    0.8,
    'Late calls are a batch if this share arrived in the first half of the delay. Steady traffic has half.',
  ],
  surgeFactor: [
    10,
    'Slow successes are also a batch if they arrive this many times as fast as the calls just before them.',
  ],
  silentSeconds: [
    120,
    'A handler that has never sent anything may need this long to start, or to answer in one piece. A longer declared timeout counts.',
  ],
  loneHangFactor: [
    10,
    'One or two calls must stand this many times as long as three, before they count as hanging.',
  ],
  recentSeconds: [
    900,
    'For this time, an error or a delay is new, and ended calls describe a handler without further traffic.',
  ],

  // Recover
  recoveryChance: [
    1e-3,
    'An outage ends with a streak of successes that it would produce less often than this.',
  ],
  recoveryCalls: [
    20,
    'While affected calls are open, a recovery is in doubt until this many calls have succeeded.',
  ],

  // Pass a release
  graceSeconds: [
    20,
    '`verify` waits this long for the calls of each active handler, so that a busy one cannot pass a release alone.',
  ],
  callsOfEach: [
    20,
    'It waits for this many calls of each. They show a new fault in a fifth of the calls 99 times in 100.',
  ],
  excludedRise: [
    0.2,
    'While calls arrive, it also waits until this rise of a usual error or wait is ruled out.',
  ],
  excludedChance: [1e-3, 'The significance level for that. The test is repeated at each read.'],
  missedCalls: [
    5,
    'Calls have stopped after this many of their usual intervals. Chance explains that once in 150 times.',
  ],
  rateFactor: [3, '`verify` warns if a release multiplies the calls of a handler by this factor.'],
} as const satisfies Record<string, readonly [value: number, reason: string]>

/** The values of `thresholdTable`. */
export const thresholds = Object.fromEntries(
  Object.entries(thresholdTable).map(([name, [value]]) => [name, value]),
) as { readonly [Name in keyof typeof thresholdTable]: (typeof thresholdTable)[Name][0] }

/** A call that has made progress within this time is not stuck. */
export const freshSeconds: number = thresholds.freshSeconds
