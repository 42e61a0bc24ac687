/** A pod that Kubernetes has decided to stop, as it was seen before its process got the signal. */
export interface Handover {
  readonly pod: string
  /** What `can-i stop` answered for this pod together with all others that were terminating; null if it kept crashing. */
  readonly answer: 'yes' | 'no' | 'not now' | 'unknown' | null
  readonly reason: string
  /** The other pods whose process ran and did not hang. Each is a member of the metadata store. */
  readonly othersRunning: number
}

/** What the observer has seen during a step. */
export interface Outcome {
  readonly handovers: readonly Handover[]
  /** After the first handover, the longest time in which no node could do a linearizable read of the metadata store, which needs its quorum. */
  readonly withoutMetadataMs: number
  /** The longest such time before any pod stopped. A node that hangs causes it, and no guard can prevent that. */
  readonly withoutMetadataBeforeMs: number
  readonly calls: number
  readonly unanswered: number
  readonly longestCallMs: number
  readonly durationMs: number
}

/** Of three members. */
const quorum = 2
/** An election and the retries of the nodes take a few seconds, although the quorum is there. */
const electionMs = 10_000

/** An unknown answer shows nothing, so it is neither safe nor unsafe. */
export const isUnsafe = ({ answer }: Handover): boolean => answer === 'no' || answer === 'not now'

const lacksYes = ({ answer }: Handover): boolean => answer !== 'yes' && answer !== null

/** What must not happen with the guard. */
export const violationsOf = ({
  handovers,
  withoutMetadataMs,
  calls,
  unanswered,
}: Outcome): readonly string[] => [
  ...(handovers.length === 0 ? ['no pod stopped'] : []),
  ...handovers.filter(lacksYes).map(({ pod, answer }) => `${pod} stopped while can-i answered ${answer}`),
  ...handovers
    .filter(({ othersRunning }) => othersRunning < quorum)
    .map(({ pod }) => `${pod} stopped although the metadata quorum needed it`),
  ...(withoutMetadataMs > electionMs
    ? [`the metadata store was silent for ${seconds(withoutMetadataMs)}`]
    : []),
  ...(calls === 0 ? ['no call was made'] : []),
  ...(unanswered > 0 ? [`${unanswered} calls got no answer`] : []),
]

/** A line with the figures, and one for each handover without a yes. */
export const summaryOf = (outcome: Outcome): string => {
  const { handovers, withoutMetadataMs, calls, unanswered, longestCallMs, durationMs } = outcome
  return [
    `  ${seconds(durationMs)}; ${handovers.length} pods stopped, ${handovers.filter(isUnsafe).length} unsafely; at most ${seconds(withoutMetadataMs)} without the metadata store (${seconds(outcome.withoutMetadataBeforeMs)} before the first stop); ${calls} calls, ${unanswered} unanswered, the longest took ${seconds(longestCallMs)}`,
    ...handovers.filter(lacksYes).map(({ pod, answer, reason }) => `    ${pod}: ${answer}: ${reason}`),
  ].join('\n')
}

export const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`
