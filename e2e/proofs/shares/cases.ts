import { between, type Random, randomOf, shuffled } from '../truth/random.ts'

const kinds = ['error', 'retry', 'hang', 'slow'] as const
const pasts = ['none', 'clean', 'incident'] as const

export interface Fault {
  readonly kind: (typeof kinds)[number]
  /** How many of ten consecutive calls it affects. */
  readonly tenths: number
}

/** A service with its own endpoint and callers. After its past, it changes: a fault begins, a release is registered, or both. */
export interface Case {
  readonly service: string
  readonly seed: number
  readonly callsPerSecond: number
  readonly past: 'none' | 'clean' | Fault
  /** Null if the service is healthy after the change. */
  readonly fault: Fault | null
  /** Whether it refuses three calls in ten on purpose, as its callers expect. */
  readonly refuses: boolean
}

const rarely = 1 / 15
const rates = [rarely, 0.2, 0.5, 1, 1, 2, 2, 2, 3, 3, 5, 20]
/** More new open calls a second would slow down the other cases, which share the server. */
const maxOpenedPerSecond = 6

/** Each kind of fault with each past, and five healthy cases. Those with few calls come first, because they need the most time. */
export const casesOf = (seed: number): readonly Case[] => {
  const random = randomOf(seed)
  const [ownRates, shares] = [rates, [2, 2, 2, 3, 3, 4, 5, 6, 7, 9, 10, 10]].map((all) =>
    shuffled(random, all),
  )
  const faultOf = (kind: Fault['kind'], tenths: number, rate: number): Fault => ({
    kind,
    tenths: kind === 'error' ? tenths : Math.min(tenths, Math.floor((10 * maxOpenedPerSecond) / rate)),
  })
  const faulty = kinds
    .flatMap((kind) => pasts.map((past) => ({ kind, past })))
    .map(({ kind, past }, index) => {
      const rate = ownRates?.[index] ?? 1
      return {
        callsPerSecond: rate,
        past: past === 'incident' ? faultOf(kind, between(random, 5, 10), rate) : past,
        fault: faultOf(kind, shares?.[index] ?? 10, rate),
        refuses: false,
      }
    })
  const healthy = [
    { callsPerSecond: rarely, past: 'clean' as const, refuses: false },
    { callsPerSecond: 1, past: 'none' as const, refuses: false },
    { callsPerSecond: 2, past: 'clean' as const, refuses: true },
    ...shuffled(random, kinds)
      .slice(0, 2)
      .map((kind) => ({ callsPerSecond: 2, past: faultOf(kind, between(random, 5, 10), 2), refuses: false })),
  ].map((one) => ({ ...one, fault: null }))
  return [...faulty, ...healthy]
    .sort((a, b) => a.callsPerSecond - b.callsPerSecond)
    .map((one, index) => ({
      ...one,
      service: `Shop${String(index + 1).padStart(2, '0')}`,
      seed: between(random, 0, 2 ** 30),
    }))
}

/** The numbers 0 to 9 in a new order each time, so that any 20 calls have about the share of their fault. */
export function* lots(random: Random): Generator<number, never> {
  for (;;) yield* shuffled(random, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9])
}

export const describeCase = ({ service, callsPerSecond, past, fault, refuses }: Case): string =>
  [
    `${service}: ${fault ? describeFault(fault) : refuses ? 'intended refusals' : 'healthy'}`,
    `${Math.round(callsPerSecond * 60)} calls a minute`,
    `past: ${typeof past === 'string' ? past : describeFault(past)}`,
  ].join(', ')

const describeFault = ({ kind, tenths }: Fault): string => `${kind} ${tenths * 10}%`
