import type { Json } from '@restate-preflight/core/model'
import { toList, type Schema, showJson } from './alternatives.ts'

/** The bounds of the receiver that cut off a part of the sender's interval, for example `maxLength 10`. */
export const tighterBounds = (sent: Schema, received: Schema): readonly string[] =>
  measures
    .filter(({ type }) => canBe(sent, type))
    .flatMap((measure) =>
      ([-1, 1] as const).flatMap((sign) => {
        const isWhole = measure.type !== 'number' || sent['type'] === 'integer'
        const endsOf = (schema: Schema) =>
          boundsOf(schema, measure, sign).map((end) => (isWhole ? closed(end) : end))
        const sizes = toList(sent['enum']).map((value) => sign * sizeOf(value))
        const widest = measure.type !== 'number' && sign < 0 ? 0 : Infinity
        const own = [
          ...endsOf(sent),
          { at: sizes.length > 0 ? sizes.reduce((a, b) => Math.max(a, b)) : widest, isOpen: false },
        ]
        return endsOf(received)
          .filter(
            (end) => !own.some(({ at, isOpen }) => at < end.at || (at === end.at && (isOpen || !end.isOpen))),
          )
          .slice(0, 1)
          .map(({ text }) => text)
      }),
    )

/** Whether a schema allows values of a type. */
export const canBe = ({ type: own }: Schema, type: string): boolean =>
  (own === 'integer' ? 'number' : (own ?? type)) === type

/** The end of an interval. Lower ends are negated, so that a smaller number is always tighter. */
interface Bound {
  readonly at: number
  readonly isOpen: boolean
  readonly text: string
}

const measures = [
  { type: 'number', lower: ['minimum', 'exclusiveMinimum'], upper: ['maximum', 'exclusiveMaximum'] },
  { type: 'string', lower: ['minLength'], upper: ['maxLength'] },
  { type: 'array', lower: ['minItems'], upper: ['maxItems'] },
  { type: 'object', lower: ['minProperties'], upper: ['maxProperties'] },
] as const

const boundsOf = (
  schema: Schema,
  { type, lower, upper }: (typeof measures)[number],
  sign: number,
): readonly Bound[] => {
  const keywords: readonly string[] = sign < 0 ? lower : upper
  const [, exclusive = ''] = keywords
  const declared = keywords.flatMap((keyword) => {
    const value = keyword === 'minimum' ? minimumOf(schema) : schema[keyword]
    // In draft 4, the exclusive keyword is a flag for the other one.
    const isOpen = keyword === exclusive || schema[exclusive] === true
    return typeof value === 'number' ? [{ at: sign * value, isOpen, text: `${keyword} ${value}` }] : []
  })
  const [format, unsigned, bits] = /^(u?)int(\d+)$/.exec(showJson(schema['format'] ?? '')) ?? []
  if (format === undefined || type !== 'number') return declared
  const count = 2 ** Number(bits)
  const negative = unsigned === 'u' ? 0 : count / 2
  return [
    ...declared,
    { at: sign < 0 ? negative : count - negative - 1, isOpen: false, text: `format ${format}` },
  ]
}

/** Some generators take the smallest positive float for the lowest one. */
const minimumOf = ({ minimum, maximum }: Schema): Json | undefined =>
  typeof minimum === 'number' && minimum > 0 && minimum < 1e-44 && typeof maximum === 'number'
    ? -maximum
    : minimum

const closed = ({ at, isOpen, text }: Bound): Bound => ({
  at: isOpen ? Math.ceil(at) - 1 : Math.floor(at),
  isOpen: false,
  text,
})

/** The length of a string is counted in code points. */
const sizeOf = (value: Json): number =>
  typeof value === 'number'
    ? value
    : (typeof value === 'string' ? Array.from(value) : Object.keys(value ?? {})).length
