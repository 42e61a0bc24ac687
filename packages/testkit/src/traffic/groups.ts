import { type CallGroup, type CallState, durationSteps } from '@restate-preflight/core/model'

/** What a call does. It has the state `open` for `takes` seconds, and then succeeds or ends with `error`. */
export interface Behavior {
  readonly takes?: number
  readonly open?: CallState
  readonly error?: string
  /** Restate's code for its failed attempts. Default: RT0007, an error of the handler. */
  readonly code?: string
  readonly service?: string
  readonly handler?: string
  readonly deployment?: string | null
  /** Further fields of its group. */
  readonly shows?: Partial<CallGroup>
}

/** A call that arrives `at` seconds after the registration of dp_2. */
export type Call = Behavior & { readonly at: number }

const [quickSeconds, windowSeconds, retentionSeconds] = [0.04, 900, 86_400]

/** The groups that the queries for calls return at this time. packages/cluster/test/grouping.test.ts compares them with a server's. */
export const groupsAt = (all: readonly Call[], now: number): readonly CallGroup[] => {
  const retained = all.filter(
    ({ at, takes = quickSeconds }) => at <= now && at + takes > now - retentionSeconds,
  )
  const seen = retained.map((call) => observe(call, now))
  return [...Map.groupBy(seen, ({ place }) => place).values()].flatMap((own) => {
    const lastSuccess = least(own, ({ state, idle }) => (state === 'succeeded' ? idle : Infinity))
    return [...Map.groupBy(own, ({ bin }) => bin).values()]
      .flatMap((same) => [...Map.groupBy(same, ({ call }) => call.shows).values()])
      .flatMap((same) => [...Map.groupBy(same, ({ kind }) => kind).values()])
      .flatMap((same) => (same[0]?.state === 'failed' ? splitAt(lastSuccess, same) : [same]))
      .flatMap(toGroup)
  })
}

interface Seen {
  readonly call: Call
  readonly state: CallState
  readonly age: number
  readonly idle: number
  readonly seconds: number
  readonly deployment: string | null
  /** The calls of a group have the same values in these three fields. */
  readonly place: string | null
  readonly kind: string
  readonly bin: number
}

const observe = (call: Call, now: number): Seen => {
  const { at, takes = quickSeconds, open = 'running', error, deployment = at < 0 ? 'dp_1' : 'dp_2' } = call
  const age = now - at
  const isOpen = age < takes
  const state = isOpen ? open : error === undefined ? 'succeeded' : 'failed'
  // A queue whose calls will end is moving.
  const idle = !isOpen
    ? age - takes
    : open.startsWith('behind') && takes < Infinity
      ? Math.min(age, 0.3)
      : age
  const period = idle >= windowSeconds ? 2 : Number(idle >= 10 && idle <= 30)
  const era = Number(at < 0) + 2 * Number(idle > now) + 4 * Number(hasErred(call))
  const length = isOpen
    ? binOf(age + 0.001, 4)
    : (binOf(takes, 2) * 8 + durationSteps.findLastIndex((step) => takes >= step) + 1) * 3 + period
  return {
    call,
    state,
    age,
    idle,
    seconds: Math.min(takes, age),
    deployment,
    place:
      (call.service ?? call.handler) === undefined
        ? deployment
        : `${call.service}/${call.handler} ${deployment}`,
    kind: state === 'failed' || (isOpen && hasErred(call)) ? `${state} ${call.code} ${error}` : state,
    bin: (length * 128 + binOf(idle, 2)) * 8 + era,
  }
}

const binOf = (seconds: number, perDoubling: number): number =>
  Math.floor(perDoubling * Math.log2(Math.max(Math.round(seconds * 1_000), 500)))

const hasErred = ({ open }: Call): boolean => open === 'retrying' || open === 'paused'

const least = (all: readonly Seen[], value: (seen: Seen) => number): number =>
  all.reduce((min, seen) => Math.min(min, value(seen)), Infinity)

/** The failures since the last success form their own group. The server compares them by the tenth of a second, or by the minute. */
const splitAt = (lastSuccess: number, failures: readonly Seen[]): readonly (readonly Seen[])[] => {
  const moment = ({ idle }: Seen): number =>
    Math.floor(Math.round(idle * 1_000) / (idle < windowSeconds ? 100 : 60_000))
  const earlier = new Set(failures.filter(({ idle }) => idle > lastSuccess - 1e-6).map(moment))
  return [...Map.groupBy(failures, (seen) => earlier.has(moment(seen))).values()]
}

const kinds: string[] = []

const toGroup = (same: readonly Seen[]): CallGroup | [] => {
  const [one] = same
  if (one === undefined) return []
  const { call, state, deployment } = one
  const { service = 'Cart', handler = 'add', error: reason = 'cart is undefined', code = 'RT0007' } = call
  const oldest = -least(same, ({ age }) => -age)
  const error = () => ({
    status: Number(/^\[(\d+)/.exec(reason)?.[1] ?? 500),
    code: state === 'failed' ? undefined : code,
    reason,
    kind: kinds.includes(reason) ? kinds.indexOf(reason) : kinds.push(reason) - 1,
  })
  return {
    service,
    handler,
    deployment,
    state,
    count: same.length,
    started: [oldest, least(same, ({ age }) => age)],
    changed: [-least(same, ({ idle }) => -idle), least(same, ({ idle }) => idle)],
    seconds: same.reduce((sum, { seconds }) => sum + seconds, 0) / same.length,
    erredSeconds: hasErred(call) ? oldest : undefined,
    error: ['failed', 'retrying', 'paused'].includes(state) ? error() : undefined,
    example: 'inv_1',
    lock: state === 'behind-call' ? 'main' : undefined,
    ...call.shows,
  }
}
