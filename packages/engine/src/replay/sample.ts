import type { PinnedCall } from '@restate-preflight/core/host'

/** One call of each distinct sequence of steps, however many there are, and then more of each in turn until there are `limit`. */
export const sampleOf = (calls: readonly PinnedCall[], limit: number): readonly PinnedCall[] => {
  const alike = Map.groupBy(calls, ({ service, handler, deployment, protocol, sequence }) =>
    [service, handler, deployment, protocol, sequence].join('/'),
  )
  return [...alike.values()]
    .flatMap((group) => group.map((call, turn) => ({ call, turn })))
    .sort((a, b) => a.turn - b.turn)
    .slice(0, Math.max(limit, alike.size))
    .map(({ call }) => call)
}
