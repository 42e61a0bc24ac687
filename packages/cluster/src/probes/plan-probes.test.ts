import { expect, it } from 'vitest'
import { planProbes } from './plan-probes.ts'

const planned = (ingresses: number, leaders: number, partitions: number) => {
  const { through, leftOut } = planProbes(
    ingresses,
    Array.from({ length: partitions }, (_, id) => ({ id, node: `N${id % leaders}` })),
  )
  const probes = through.flatMap((ids, ingress) => ids.map((id) => ({ ingress, id })))
  return {
    probes: probes.length,
    partitions: new Set(probes.map(({ id }) => id)).size,
    links: new Set(probes.map(({ ingress, id }) => `${ingress} ${id % leaders}`)).size,
    idleIngresses: through.filter(({ length }) => length === 0).length,
    leftOut,
  }
}

const nothing = { partitions: 0, links: 0 }

it.each([
  [
    'every partition through every ingress',
    [3, 3, 24],
    { probes: 72, partitions: 24, links: 9, leftOut: nothing },
  ],
  [
    'each partition and each link once',
    [5, 5, 240],
    { probes: 240, partitions: 240, links: 25, leftOut: nothing },
  ],
  [
    'partitions again to cover all links',
    [20, 20, 40],
    { probes: 400, partitions: 40, links: 400, leftOut: nothing },
  ],
  [
    'a part of the partitions, and counts the rest',
    [3, 3, 65_535],
    { probes: 1_024, partitions: 1_024, links: 9, leftOut: { partitions: 64_511, links: 0 } },
  ],
  [
    'a part of the links, and counts the rest',
    [200, 200, 8_192],
    { probes: 1_024, partitions: 1_024, links: 1_024, leftOut: { partitions: 7_168, links: 38_976 } },
  ],
  ['nothing without an ingress', [0, 3, 1_000], { probes: 0, partitions: 0, links: 0, leftOut: nothing }],
] as const)('tries %s', (_, [ingresses, leaders, partitions], expected) => {
  expect(planned(ingresses, leaders, partitions)).toEqual({ ...expected, idleIngresses: 0 })
})
