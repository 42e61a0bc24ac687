import type { CallGroup, CallState } from '@restate-preflight/core/model'

/** What a call does. It has the state `open` for `takes` seconds, and then succeeds or ends with `error`. */
export interface Behavior {
  readonly takes?: number
  readonly open?: CallState
  readonly error?: string
  readonly handler?: string
  readonly deployment?: string | null
}

/** A call that arrives `at` seconds after the registration of dp_2. */
export type Call = Behavior & { readonly at: number }

/** Calls at even intervals. */
export const calls = (
  count: number,
  [from, to]: readonly [number, number],
  how: Behavior | ((index: number) => Behavior) = {},
): Call[] =>
  Array.from({ length: count }, (_, index) => ({
    at: from + ((index + 0.5) * (to - from)) / count,
    ...(typeof how === 'function' ? how(index) : how),
  }))

/** `bad` of each `all` calls behave like this, and the others succeed at once. */
export const some =
  (bad: number, all: number, how: Behavior) =>
  (index: number): Behavior =>
    (index * bad) % all < bad ? how : {}

const kinds: string[] = []
const errorOf = (reason: string, code?: string) => ({
  status: Number(/^\[(\d+)/.exec(reason)?.[1] ?? 500),
  code,
  reason,
  kind: kinds.includes(reason) ? kinds.indexOf(reason) : kinds.push(reason) - 1,
})

/** What a read at this time shows of the calls. Its groups are as coarse as those of the server's queries. */
export const groupsAt = (all: readonly Call[], now: number): readonly CallGroup[] => {
  const bin = (seconds: number, steps: number) =>
    Math.floor(steps * Math.log2(Math.max(seconds, 0.5) * 1_000))
  const groups = new Map<string, CallGroup>()
  for (const {
    at,
    takes = 0.04,
    open = 'running',
    error,
    handler = 'add',
    deployment = at < 0 ? 'dp_1' : 'dp_2',
  } of all) {
    const age = now - at
    if (age < 0) continue
    const state = age < takes ? open : error === undefined ? 'succeeded' : 'failed'
    const seconds = Math.min(takes, age)
    // A queue whose calls will end is moving.
    const idle =
      age >= takes ? age - takes : open.startsWith('behind') && takes < Infinity ? Math.min(age, 0.3) : age
    const hasErred = open === 'retrying' || open === 'paused'
    const key = `${handler}${deployment}${state}${error}${hasErred}${at < 0}${idle > now}${bin(idle, 2)} ${bin(seconds, age < takes ? 4 : 2)}`
    const {
      count = 0,
      started = [age, age],
      changed = [idle, idle],
      seconds: mean = 0,
    } = groups.get(key) ?? {}
    groups.set(key, {
      service: 'Cart',
      handler,
      deployment,
      state,
      count: count + 1,
      started: [Math.max(started[0], age), Math.min(started[1], age)],
      changed: [Math.max(changed[0], idle), Math.min(changed[1], idle)],
      seconds: (mean * count + seconds) / (count + 1),
      erredSeconds: hasErred ? Math.max(started[0], age) : undefined,
      error:
        state === 'failed'
          ? errorOf(error!)
          : hasErred && age < takes
            ? errorOf(error ?? 'cart is undefined', 'RT0007')
            : undefined,
      example: 'inv_1',
      lock: state === 'behind-call' ? 'main' : undefined,
    })
  }
  return [...groups.values()]
}
