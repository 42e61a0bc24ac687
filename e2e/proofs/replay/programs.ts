import { between, type Random, shuffled } from '../truth/random.ts'

/** What a handler does before and after the place where its call stays open. */
const actions = [
  'run',
  'failing-run',
  'random',
  'date',
  'sleep',
  'state',
  'call',
  'send',
  'awakeable',
  'promise',
  'signal',
  'all',
  'race',
  'cancel-other',
  'request',
] as const

/** How a call stays open. */
const holds = [
  'awakeable',
  'run',
  'two-runs',
  'call',
  'canceled',
  'restarted',
  'restarted-from-start',
] as const

export interface Instruction {
  readonly kind:
    (typeof actions)[number] | `hold-${(typeof holds)[number]}` | 'wait' | 'throw' | 'fail' | 'return'
  /** Part of the names of its steps. */
  readonly name: string
  /** Part of its payloads. */
  readonly value: string
}

/** The body of a handler; null if the handler has another name. */
export type Program = readonly Instruction[] | null

/** A handler before and after a change. */
export interface Case {
  readonly service: string
  readonly hold: (typeof holds)[number]
  readonly change: string
  readonly before: Program
  readonly after: Program
}

/** It is in the input and in all payloads, and must not be in any output. */
export const secret = 'c0nfidential'

export const isWorkflow = (service: string): boolean => service.includes('Workflow')

/** Each hold and change comes in turn, and each action is used before any is used again. */
export const casesOf = (
  prefix: string,
  count: number,
  random: Random,
  inheritsSeeds: boolean,
): readonly Case[] => {
  const [nextAction, nextHold] = [dealer(actions, random), dealer(holds, random)]
  const nextChange = dealer(Object.entries(changes), random)
  let names = 0
  const one = (kind: Instruction['kind']): Instruction => ({ kind, name: `s${++names}`, value: secret })
  return Array.from({ length: count }, (_, index) => {
    const hold = nextHold()
    const [change, apply] = nextChange()
    const isRestarted = hold.startsWith('restarted')
    const excluded = [
      ...(isRestarted ? notRestartable : []),
      ...(hold === 'restarted' && !inheritsSeeds ? seeded : []),
    ]
    const kinds = [
      ...Array.from({ length: between(random, 2, 5) }, nextAction),
      ...(isRestarted ? (['random'] as const) : []),
    ]
    const head = kinds.map((kind) => one(excluded.includes(kind) ? 'run' : kind))
    // Restate does not restart workflows.
    const kind = isRestarted || change === 'handler removed' || index % 3 === 0 ? 'Object' : 'Workflow'
    const parts = {
      head,
      hold: one(`hold-${hold}`),
      at: between(random, 0, head.length - 1),
      one,
      other: one(nextAction()),
    }
    const tail = one('run')
    const changed = apply(parts)
    return {
      service: `${prefix}${kind}${index}`,
      hold,
      change,
      before: [...head, parts.hold, tail],
      after: changed && [...changed, tail],
    }
  })
}

/** A restarted call has another ID, and with it other awakeables. Restate does not copy a step that is open, such as the loser of a race. */
const notRestartable: readonly Instruction['kind'][] = ['awakeable', 'signal', 'request', 'race']

/** Restate 1.7 gives a restarted call a new seed, so these steps would no longer fit on any code. */
const seeded: readonly Instruction['kind'][] = ['random', 'send']

/** Deals each card before it deals any again. */
export const dealer = <T>(cards: readonly T[], random: Random): (() => T) => {
  const left: T[] = []
  return () => {
    if (left.length === 0) left.push(...shuffled(random, cards))
    return left.pop() as T
  }
}

interface Parts {
  readonly head: readonly Instruction[]
  readonly hold: Instruction
  /** A place in `head`. */
  readonly at: number
  readonly other: Instruction
  readonly one: (kind: Instruction['kind']) => Instruction
}

const inserting =
  (kind: Instruction['kind']) =>
  ({ head, hold, at, one }: Parts): Program => [...head.toSpliced(at, 0, one(kind)), hold]

const editing =
  (edit: Partial<Instruction>) =>
  ({ head, hold, at }: Parts): Program => [
    ...head.map((one, index) => (index === at ? { ...one, ...edit } : one)),
    hold,
  ]

/** Whether a change does harm depends on the handler, and only Restate decides it. */
const changes: Readonly<Record<string, (parts: Parts) => Program>> = {
  none: ({ head, hold }) => [...head, hold],
  'step added later': ({ head, hold, other }) => [...head, hold, other],
  'steps added later': ({ head, hold, other, one }) => [...head, hold, one('random'), other],
  'step added': ({ head, hold, at, other }) => [...head.toSpliced(at, 0, other), hold],
  'step removed': ({ head, hold, at }) => [...head.toSpliced(at, 1), hold],
  'steps reversed': ({ head, hold }) => [...head.toReversed(), hold],
  'name changed': editing({ name: 'renamed' }),
  'payload changed': editing({ value: `${secret}!` }),
  'wait added': inserting('wait'),
  'error added': inserting('throw'),
  'terminal error added': inserting('fail'),
  'return added': inserting('return'),
  'error at the hold': ({ head, hold }) => [...head, { ...hold, value: 'throw' }],
  'terminal error at the hold': ({ head, hold }) => [...head, { ...hold, value: 'fail' }],
  'return at the hold': ({ head, hold }) => [...head, { ...hold, value: 'return' }],
  'handler removed': () => null,
}
