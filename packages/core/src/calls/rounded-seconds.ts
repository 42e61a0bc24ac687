/**
 * An age as the facts about calls have it, in seconds with one decimal. Any age that is compared with theirs needs the same rounding.
 * Otherwise, a call can seem older than the deployment that it was made to.
 */
export const roundedSeconds = (ms: number): number => Math.round(ms / 100) / 10
