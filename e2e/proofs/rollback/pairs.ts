import { dealer } from '../replay/programs.ts'
import { between, type Random } from '../truth/random.ts'

const stateless = ['run', 'run', 'run', 'named-run', 'sleep', 'call', 'send'] as const
const reads = ['get', 'get', 'get', 'keys'] as const

/** The keys of the state that each object has at first. */
export const stateKeys = ['a', 'b', 'c'] as const

export interface Step {
  readonly kind: (typeof stateless)[number] | (typeof reads)[number] | 'set'
  /** What the journal shows of it. */
  readonly name: string
  /** What it does. It selects the key of a read or a write. */
  readonly effect: number
}

/** `flickers` also throws before earlier steps in some attempts. */
const faults = ['throws', 'throws', 'step-throws', 'flickers', 'hangs', 'step-hangs'] as const

/** The faults of calls that have only read state. `is-busy` throws until the rollback has listed its call, which then takes a step, and throws again. */
const earlyFaults = ['is-busy', 'hangs', 'step-hangs'] as const

/** Two versions of a handler. */
export interface Pair {
  readonly service: 'Plain' | 'Eager' | 'Lazy'
  readonly change: string
  readonly old: readonly Step[]
  readonly release: readonly Step[]
  /** How the release fails, and after how many steps. A step can only fail if it is a run, so the fault otherwise comes before it. */
  readonly fault: (typeof faults | typeof earlyFaults)[number]
  readonly at: number
}

/** Each service, change and fault comes in turn. Every sixth pair fails before its first step. */
export const pairsOf = (count: number, random: Random): readonly Pair[] => {
  const nextService = dealer(['Plain', 'Eager', 'Lazy'] as const, random)
  const [nextChange, nextFault] = [dealer(Object.entries(changes), random), dealer(faults, random)]
  const [nextStateless, nextRead] = [dealer(stateless, random), dealer(reads, random)]
  const nextKind = dealer([...stateless, ...reads, 'set', 'set'] as const, random)
  let effects = 0
  const step = (kind: Step['kind']): Step => ({ kind, name: `s${++effects}`, effect: effects })
  const nextEarlyFault = dealer(earlyFaults, random)
  // Their journals look harmless. The release begins with a new step, which the old code would take for its own.
  const early = (): Pair => {
    const [fault, head] = [
      nextEarlyFault(),
      Array.from({ length: between(random, 1, 2) }, nextRead).map(step),
    ]
    const tail = [step('run'), step('run')]
    const [old, release] = [
      [...head, ...tail],
      [...head, step('run'), ...tail],
    ]
    return {
      service: 'Lazy',
      change: 'added',
      old,
      release,
      fault,
      at: head.length + Number(fault === 'is-busy'),
    }
  }
  return Array.from({ length: count }, (_, index) => {
    if (index % 6 === 5) return early()
    const [service, [change, apply], fault] = [nextService(), nextChange(), nextFault()]
    // Restate notices most changes. So every third pair has only runs without names, and fails after its change.
    const isAlike = index % 3 === 0
    const next = isAlike ? () => 'run' as const : service === 'Plain' ? nextStateless : nextKind
    const old = [
      ...Array.from({ length: service === 'Plain' ? 0 : between(random, 0, 2) }, nextRead),
      ...Array.from({ length: between(random, 2, 3) }, next),
    ].map(step)
    const place = between(random, 0, old.length - 2)
    const release = apply(old, place, step(next()))
    const at = isAlike
      ? between(random, place + 1, release.length)
      : Math.floor(random() * (release.length + 1))
    return { service, change, old, release, fault, at }
  })
}

const changes: Readonly<Record<string, (old: readonly Step[], at: number, other: Step) => readonly Step[]>> =
  {
    none: (old) => old,
    added: (old, at, other) => old.toSpliced(at, 0, other),
    removed: (old, at) => old.toSpliced(at, 1),
    swapped: (old, at) => old.toSpliced(at, 2, ...old.slice(at, at + 2).reverse()),
    changed: (old, at) =>
      old.map((one, index) => (index === at ? { ...one, effect: one.effect + 1_000 } : one)),
  }
