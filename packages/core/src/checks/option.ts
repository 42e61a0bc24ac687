/**
 * Options of checks and their validation.
 * @packageDocumentation
 */

import { messageOf } from '../words/unknown-values.ts'
import { isAsynchronous } from './asynchronous.ts'
import { PreflightError } from '../error/index.ts'
import {
  isStandardSchema,
  type StandardIssue,
  type StandardResult,
  type StandardSchema,
} from './standard-schema.ts'

/** An option: its default, or its default with a type, limits and a description. */
export type OptionDeclaration =
  | number
  | boolean
  | string
  | ListOption
  | {
      readonly type: 'integer'
      readonly default: number
      readonly minimum: number
      readonly maximum: number
      /** Description and unit. */
      readonly summary: string
    }
  | { readonly type: 'boolean'; readonly default: boolean; readonly summary: string }
  | { readonly type: 'string'; readonly default: string; readonly summary: string }

/** A list of texts or of numbers. An empty default declares a list of texts. */
type ListOption = readonly string[] | readonly number[]

/** Whether a value declares a list. */
export const isListOption = (value: unknown): value is ListOption =>
  Array.isArray(value) && ['string', 'number'].some((type) => value.every((item) => typeof item === type))

/** Options by name. For more complex options, use a Standard Schema. */
export type OptionSchema = { readonly [name: string]: OptionDeclaration }

/** Declaration of options: by name, or with a schema of any library that implements https://standardschema.dev. */
export type Options = OptionSchema | StandardSchema

/** The values that a check receives. */
export type OptionValues<O extends Options> = O extends StandardSchema
  ? NonNullable<O['~standard']['types']>['output']
  : { readonly [Name in keyof O]: OptionValue<O[Name]> }

type OptionValue<Declaration> = Declaration extends { readonly type: infer Type }
  ? Type extends keyof OptionTypes
    ? OptionTypes[Type]
    : never
  : Declaration extends number
    ? number
    : Declaration extends string
      ? string
      : Declaration extends readonly string[]
        ? readonly string[]
        : Declaration extends readonly number[]
          ? readonly number[]
          : boolean

interface OptionTypes {
  readonly integer: number
  readonly boolean: boolean
  readonly string: string
}

/** Why a configured option is invalid. */
export interface OptionProblem {
  /** Path of the invalid value; empty if it applies to all options. */
  readonly path: readonly (string | number)[]
  readonly reason: string
}

type Configured = { readonly [name: string]: unknown }

/**
 * Applies the configured options to the defaults, and returns the problems of invalid options.
 * @throws PreflightError RP1107 if a schema is asynchronous, throws an exception, or is not a Standard Schema.
 */
export const resolveOptions = <O extends Options>(
  schema: O | undefined,
  configured: Configured,
): { readonly values: OptionValues<O>; readonly problems: readonly OptionProblem[] } => {
  const { values, problems } = isStandardSchema(schema)
    ? validated(schema, configured)
    : declaredValues(schema ?? {}, configured)
  return { values: values as OptionValues<O>, problems }
}

interface Resolved {
  readonly values: unknown
  readonly problems: readonly OptionProblem[]
}

const declaredValues = (declared: OptionSchema, configured: Configured): Resolved => {
  const problems: OptionProblem[] = []
  const values: Record<string, unknown> = {}
  for (const [name, declaration] of Object.entries(declared))
    values[name] =
      typeof declaration === 'object' && !isListOption(declaration) ? declaration.default : declaration
  for (const [name, value] of Object.entries(configured)) {
    const declaration = Object.hasOwn(declared, name) ? declared[name] : undefined
    const reason = declaration === undefined ? 'unknown option' : refusal(declaration, value)
    if (reason === null) values[name] = value
    else problems.push({ path: [name], reason })
  }
  return { values, problems }
}

const refusal = (declaration: OptionDeclaration, value: unknown): string | null => {
  if (isListOption(declaration)) {
    const type = typeof (declaration[0] ?? '')
    return Array.isArray(value) && value.every((item) => typeof item === type)
      ? null
      : `it must be a list of ${type}s`
  }
  if (typeof declaration !== 'object')
    return typeof value === typeof declaration ? null : `it must be a ${typeof declaration}`
  switch (declaration.type) {
    case 'boolean':
      return typeof value === 'boolean' ? null : 'it must be true or false'
    case 'string':
      return typeof value === 'string' ? null : 'it must be a string'
    case 'integer':
      return Number.isInteger(value) &&
        Number(value) >= declaration.minimum &&
        Number(value) <= declaration.maximum
        ? null
        : `it must be a whole number from ${declaration.minimum} to ${declaration.maximum}`
  }
}

const validated = (schema: StandardSchema, configured: Configured): Resolved => {
  const result = validate(schema, configured)
  if (result.issues === undefined) return { values: result.value, problems: [] }
  return { values: {}, problems: result.issues.map(problemOf) }
}

const validate = (schema: StandardSchema, configured: Configured): StandardResult<unknown> => {
  const { vendor, validate: ask } = schema['~standard']
  let result: unknown
  try {
    // A schema may store or change its input.
    result = ask({ ...configured })
  } catch (cause) {
    const reason = messageOf(cause)
    throw new PreflightError('RP1107', `the option schema (${vendor}) threw an exception: ${reason}`, {
      cause,
    })
  }
  if (isAsynchronous(result))
    throw new PreflightError('RP1107', `the option schema (${vendor}) is asynchronous`)
  if (!isResult(result)) {
    throw new PreflightError('RP1107', `the option schema (${vendor}) returned neither a value nor issues`)
  }
  return result
}

const isResult = (value: unknown): value is StandardResult<unknown> =>
  typeof value === 'object' &&
  value !== null &&
  ('issues' in value && value.issues !== undefined ? Array.isArray(value.issues) : 'value' in value)

const problemOf = ({ message, path = [] }: StandardIssue): OptionProblem => ({
  // Arktype uses its own array class for paths, and `map` would return the same class.
  path: Array.from(path, (part) => {
    const key = typeof part === 'object' ? part.key : part
    return typeof key === 'number' ? key : String(key)
  }),
  reason: message,
})
