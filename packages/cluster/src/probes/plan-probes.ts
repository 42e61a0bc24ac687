import type { CallProbes, ProbedPartition } from '@restate-preflight/core/model'

/** Which partitions to try through which ingress. */
export interface ProbePlan {
  /** IDs of partitions, for each ingress by position. */
  readonly through: readonly (readonly number[])[]
  readonly leftOut: CallProbes['leftOut']
}

/** Up to this number of probes, every partition is tried through every ingress. */
const maxExhaustive = 256
const maxProbes = 1_024

/**
 * On a large cluster, plans the fewest probes that try each partition and each pair of an ingress and a leading node. If these are too many,
 * all leading nodes lose the same share. The plan does not depend on chance, so that a re-check repeats the probes that failed.
 */
export const planProbes = (ingresses: number, partitions: readonly ProbedPartition[]): ProbePlan => {
  const through = Array.from({ length: ingresses }, (): number[] => [])
  if (ingresses * partitions.length <= maxExhaustive)
    return {
      through: through.map(() => partitions.map(({ id }) => id)),
      leftOut: { partitions: 0, links: 0 },
    }
  const byLeader = [...Map.groupBy(partitions, ({ node }) => node).values()]
  let links = 0
  for (const { ingress, id, isNewLink } of inTurns(ingresses, byLeader).take(maxProbes)) {
    through[ingress]?.push(id)
    if (isNewLink) links += 1
  }
  const leftOut = {
    partitions: partitions.length - new Set(through.flat()).size,
    links: ingresses * byLeader.length - links,
  }
  return { through, leftOut }
}

/** In each turn, every leading node gets one probe: for its next partition, through the next ingress. */
function* inTurns(ingresses: number, byLeader: readonly (readonly ProbedPartition[])[]) {
  const turns = Math.max(ingresses, ...byLeader.map(({ length }) => length))
  for (let turn = 0; turn < turns; turn++) {
    for (const [position, led] of byLeader.entries()) {
      const partition = turn < ingresses ? led[turn % led.length] : led[turn]
      if (partition !== undefined)
        yield { ingress: (position + turn) % ingresses, id: partition.id, isNewLink: turn < ingresses }
    }
  }
}
