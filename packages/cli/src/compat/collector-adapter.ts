import { type CollectorContext, defineFact, type FactDefinition, type Options } from '@restate-preflight/core'
import { removed } from './notice.ts'

type Facts = Readonly<Record<string, FactDefinition<unknown>>>

/** The argument of `defineCollector`. It reads the values of all subjects at once. */
export interface EarlierCollector {
  readonly fact: FactDefinition<unknown>
  readonly effects: readonly string[]
  readonly options?: Options
  readonly needs?: Facts
  readonly secrets?: readonly string[]
  readonly timeoutMs?: number
  collect(context: object): Promise<Iterable<readonly [subject: string, value: unknown]>>
}

/** What a collector returns for a subject that it could not read. */
class Unreadable {
  readonly reason: unknown

  constructor(reason: unknown) {
    this.reason = reason
  }
}

/**
 * The fact of a collector, which now reads itself.
 * @throws PreflightError RP1040 if the collector needs more than HTTP.
 */
export const adaptCollector = (collector: EarlierCollector): FactDefinition<unknown> => {
  const { fact, effects, options = {}, needs = {}, secrets = [], timeoutMs = 10_000 } = collector
  const effect = effects.find((each) => each !== 'http-read')
  if (effect !== undefined)
    throw removed(
      `The collector of ${fact.id} has the effect ${effect}. TCP and TLS connections were removed from collectors.`,
      'Read the fact over HTTP, with `http` in `defineFact(id, read)`.',
    )
  const details = { per: fact.per, options, facts: needs, secrets, timeoutMs }
  const read = (context: CollectorContext<Facts, Options>) => collect(collector, context)
  return { ...fact, ...defineFact(fact.id, read, { ...fact, ...details }) }
}

/** Calls the collector with one subject. */
const collect = async (
  collector: EarlierCollector,
  { http, subject, ...context }: CollectorContext<Facts, Options>,
): Promise<unknown> => {
  const unavailable = (reason: unknown) => new Unreadable(reason)
  const values = await collector.collect({
    ...context,
    client: http,
    subjects: [subject],
    unavailable,
    each: async (read: (subject: string) => Promise<unknown>) =>
      new Map([[subject, await read(subject).catch(unavailable)]]),
  })
  const value = new Map(values).get(subject)
  if (value instanceof Unreadable) throw value.reason
  if (value === undefined) throw new Error(`it returned no value for ${subject}`)
  return value
}
