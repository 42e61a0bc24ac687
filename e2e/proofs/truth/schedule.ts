import { layoutOf, uniform, type Layout } from './layouts.ts'
import { between, randomOf, shuffled, type Random } from './random.ts'
import { lastingFaults, type ServiceFault } from './service-faults.ts'
import { blipMs } from './service-verdicts.ts'

export type Fault =
  | { readonly kind: 'kill' | 'hang' | 'stop' | 'restart'; readonly nodes: readonly string[] }
  /** Two running nodes that cannot reach each other. */
  | { readonly kind: 'cut'; readonly nodes: readonly string[] }
  /** Only n3 has its own small disk that can be filled. */
  | { readonly kind: 'full disk'; readonly nodes: readonly [string] }
  /** Destroys the partition, so it is the last fault of a round. */
  | { readonly kind: 'sealed log'; readonly partition: number }

export interface Step {
  /** Time without faults before this one. */
  readonly restMs: number
  readonly fault: Fault
  readonly lastsMs: number
}

/** The faults of one cluster. Those of services come first, while the nodes have time to become calm. */
export interface Round {
  readonly layout: Layout
  readonly serviceFaults: readonly ServiceFault[]
  readonly steps: readonly Step[]
}

export interface Plan {
  readonly seed: number
  readonly minutes: number
  readonly partitions: number
  readonly canFillDisk: boolean
  readonly canCut: boolean
}

const nodes = Object.keys(uniform.roles)
const roundMs = 5 * 60_000
/** Time to start and provision a cluster until its partitions have leaders. */
const startMs = 20_000
const sealedMs = 45_000
/** While nodes disagree on which nodes are alive, a check waits up to 30 s before it fails. It must end before the connection is restored. */
const cutMs = 60_000
/** Long enough that a false alarm can be detected afterwards: see `calmMs` in verdicts.ts. */
const calmRest = { fromMs: 70_000, toMs: 85_000 }
const shortRest = { fromMs: 3_000, toMs: 20_000 }
/** How long services work before their first fault. */
export const warmUpMs = 25_000
/** Estimates, because a fault of services lasts until a check had to fail, and the rest after it until a check had to pass. */
const serviceFaultMs = 25_000
const serviceRestMs = 15_000
/** A round has one lasting fault of services for each of these periods. */
const serviceEveryMs = 150_000

/** Creates the same rounds for the same plan. */
export const scheduleOf = (plan: Plan): readonly Round[] => {
  const random = randomOf(plan.seed)
  const totalMs = plan.minutes * 60_000
  const count = Math.max(1, Math.round(totalMs / roundMs))
  const faults: Fault[] = []
  const perRound = Math.max(1, Math.floor(totalMs / count / serviceEveryMs))
  const lasting = lastingFaultsOf(plan.seed, count * perRound)
  return Array.from({ length: count }, (_, index) => {
    const layout = layoutOf(plan.seed, index)
    // Where nodes differ, few of them notice a broken connection.
    if (layout !== uniform && plan.canCut) faults.unshift({ kind: 'cut', nodes: ['n2', 'n3'] })
    const serviceFaults = lasting.slice(index * perRound, (index + 1) * perRound)
    if (index % 2 === 0) serviceFaults.push('blip')
    const steps = stepsOf(random, plan, faults, totalMs / count - startMs - plannedMs(serviceFaults))
    return {
      layout,
      serviceFaults,
      steps: steps.map((step) => ({ ...step, fault: placed(step.fault, layout, random) })),
    }
  })
}

/** The time for the faults of services of a round. */
export const plannedMs = (faults: readonly ServiceFault[]): number =>
  faults.reduce((sum, fault) => sum + (fault === 'blip' ? blipMs : serviceFaultMs) + serviceRestMs, warmUpMs)

/** Each seed continues the list where the previous one ended, so that consecutive seeds have all faults, in a random order. */
const lastingFaultsOf = (seed: number, count: number): readonly ServiceFault[] =>
  shuffled(
    randomOf(seed),
    Array.from({ length: count }, (_, index) =>
      lastingFaults.at(((seed - 1) * count + index) % lastingFaults.length),
    ).flatMap((fault) => fault ?? []),
  )

/** Faults are drawn for three nodes. In a larger layout, they hit any of its nodes. */
const placed = (fault: Fault, { roles }: Layout, random: Random): Fault => {
  const names = Object.keys(roles)
  if (names.length === nodes.length || fault.kind === 'sealed log' || fault.kind === 'full disk') return fault
  return { ...fault, nodes: shuffled(random, names).slice(0, fault.nodes.length).toSorted() }
}

const stepsOf = (
  random: Random,
  plan: Plan,
  /** Those that did not fit into the last round. */
  faults: Fault[],
  lengthMs: number,
): readonly Step[] => {
  const steps: Step[] = []
  let leftMs = lengthMs - sealedMs
  for (;;) {
    if (faults.length === 0) faults.push(...faultsOf(random, plan))
    const [fault] = faults
    if (fault === undefined) break
    // A second cut would take the time of several other faults.
    if (fault.kind === 'cut' && steps.some((step) => step.fault.kind === 'cut')) {
      faults.shift()
      continue
    }
    const drawnMs = restOf(random, steps.length % 3 === 0 ? calmRest : shortRest)
    // The faults of services take the place of the first rest.
    const restMs = steps.length === 0 ? 0 : drawnMs
    const lastsMs = durationOf(random, fault)
    if (leftMs < restMs + lastsMs && steps.length > 0) break
    faults.shift()
    steps.push({ restMs, fault, lastsMs })
    leftMs -= restMs + lastsMs
  }
  const partition = between(random, 0, plan.partitions - 1)
  const last: Step = {
    restMs: Math.max(leftMs, 0),
    fault: { kind: 'sealed log', partition },
    lastsMs: sealedMs,
  }
  return [...steps, last]
}

const durationOf = (random: Random, { kind }: Fault): number => {
  if (kind === 'restart') return 0
  return kind === 'cut' ? cutMs : between(random, 3_000, 35_000)
}

const restOf = (random: Random, { fromMs, toMs }: typeof calmRest): number => between(random, fromMs, toMs)

/** One fault of each kind, in random order. */
const faultsOf = (random: Random, { canFillDisk, canCut }: Plan): readonly Fault[] => {
  const some = (count: number): readonly string[] => shuffled(random, nodes).slice(0, count).toSorted()
  const last = nodes.at(-1)
  return shuffled<Fault>(random, [
    { kind: 'kill', nodes: some(1) },
    { kind: 'hang', nodes: some(1) },
    { kind: 'stop', nodes: some(1) },
    { kind: 'restart', nodes: some(1) },
    { kind: 'kill', nodes: some(2) },
    { kind: 'hang', nodes: some(2) },
    { kind: 'kill', nodes },
    ...(canCut ? [{ kind: 'cut', nodes: some(2) } as const] : []),
    ...(canFillDisk && last !== undefined ? [{ kind: 'full disk', nodes: [last] } as const] : []),
  ])
}

export const describeFault = (fault: Fault): string => {
  switch (fault.kind) {
    case 'sealed log':
      return `seal log ${fault.partition} after its tail`
    case 'full disk':
      return `fill the disk of ${fault.nodes[0]}`
    case 'cut':
      return `cut the connection between ${fault.nodes.join(' and ')}`
    default:
      return `${fault.kind} ${fault.nodes.join(', ')}`
  }
}
