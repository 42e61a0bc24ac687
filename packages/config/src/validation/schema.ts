// The parts that the schemas of configurations and waivers are built from. Import this file only from modules that are loaded on
// demand, so that a run without these files does not load zod.
import { isRecord } from '@restate-preflight/core/host'
import * as z from 'zod/mini'
import { type Mistake, notOneOf, type ConfigPath, shown, suggestion } from '../mistake.ts'

/** All errors in a value; empty if it matches the schema. */
export const listSchemaMistakes = (schema: z.ZodMiniType, value: unknown): readonly Mistake[] =>
  (schema.safeParse(value, { error: reasonOf, reportInput: true }).error?.issues ?? []).flatMap((issue) =>
    describeIssue(issue, []),
  )

/** A value that satisfies a predicate. `allowed` describes the valid values. */
export const accepted = (allowed: string, accepts: (value: unknown) => boolean): z.ZodMiniType =>
  z.custom(accepts, {
    error: ({ input }) => `${shown(input)} is not ${allowed}${quotesHint(input, accepts)}`,
  })

const quotesHint = (value: unknown, accepts: (value: unknown) => boolean): string =>
  typeof value === 'string' && /^[\d.]+$/.test(value) && accepts(Number(value))
    ? '; write the number without quotes'
    : ''

/** A string that satisfies a predicate. `allowed` describes the valid values. */
export const acceptedText = (allowed: string, accepts: (text: string) => boolean): z.ZodMiniType =>
  accepted(allowed, (value) => typeof value === 'string' && accepts(value))

/** A list with at least one entry. */
export const filledList = (entry: z.ZodMiniType): z.ZodMiniType =>
  z.array(entry).check(z.refine((list) => list.length > 0, 'the list is empty; it needs at least one entry'))

/** An object with names that the user chooses. zod does not validate an entry named `__proto__`, so that name is refused. */
export const tableSchema = (entry: z.ZodMiniType): z.ZodMiniType =>
  z.pipe(
    z.custom(
      (value) => !isRecord(value) || !Object.hasOwn(value, '__proto__'),
      'the name __proto__ is reserved',
    ),
    z.record(z.string(), entry),
  )

/** An object with the settings of the type `T`. The compiler reports a setting that only one of them has. */
export const settings = <T>(
  shape: { readonly [Name in keyof Required<T>]: z.ZodMiniType },
  required: readonly (keyof T)[] = [],
): z.ZodMiniType => {
  const names = Object.keys(shape)
  const fields = Object.entries<z.ZodMiniType>(shape).map(
    ([name, field]) => [name, required.includes(name as keyof T) ? field : z.optional(field)] as const,
  )
  const unknown = z.custom(() => false, { error: ({ path }) => unknownSetting(path?.at(-1), names) })
  return z.catchall(z.object(Object.fromEntries(fields)), unknown)
}

const unknownSetting = (name: unknown, names: readonly string[]): string =>
  `unknown setting${suggestion(name, names) || `; use one of ${names.filter((known) => !known.startsWith('$')).join(', ')}`}`

const typeWords: Readonly<Record<string, string>> = {
  array: 'a list',
  boolean: 'true or false',
  object: 'an object',
  record: 'an object',
  string: 'a string',
}

const reasonOf = (issue: z.core.$ZodRawIssue): string | undefined => {
  if (issue.code === 'invalid_value') return notOneOf(issue.input, issue.values.map(String))
  if (issue.code !== 'invalid_type') return undefined
  return `${shown(issue.input)} is not ${typeWords[issue.expected] ?? `a ${issue.expected}`}`
}

const describeIssue = (issue: z.core.$ZodIssue, parent: ConfigPath): readonly Mistake[] => {
  const path = [...parent, ...(issue.path as ConfigPath)]
  const name = path.at(-1)
  if (issue.input === undefined && typeof name === 'string')
    return [{ path: path.slice(0, -1), reason: `missing setting "${name}"` }]
  const causes = causesOf(issue)
  return causes === undefined
    ? [{ path, reason: issue.message }]
    : causes.flatMap((cause) => describeIssue(cause, path))
}

/** A union reports the errors of the alternative that has the type of the value, or else of its last one. */
const causesOf = (issue: z.core.$ZodIssue): readonly z.core.$ZodIssue[] | undefined => {
  if (issue.code !== 'invalid_union') return undefined
  const hasOtherType = ({ code, path }: z.core.$ZodIssue): boolean =>
    code === 'invalid_type' && path.length === 0
  return issue.errors.find((causes) => !causes.some(hasOtherType)) ?? issue.errors.at(-1)
}
