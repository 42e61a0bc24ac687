import { resolve } from 'node:path'
import type { Config, Severity } from '@restate-preflight/core'
import { parseByteSize } from '@restate-preflight/core/helpers'
import { formatDuration, type HistoryConfig, type PolicyConfig } from '@restate-preflight/core/host'
import type { PolicyRules } from '@restate-preflight/engine'
import { parseDuration, parseWait } from './duration.ts'
import type { Parse } from './layers.ts'
import { asDuration, asList, asText, asTruth, asWait, asWord } from './parse-text.ts'

/** How the value of a setting is read and shown. */
export interface ValueType<T> {
  /** Reads the text of a flag or a variable. */
  readonly parse?: Parse<T>
  /** Converts the value of a validated configuration in this folder. Default: the value as it is. */
  readonly fromConfig?: (written: never, directory: string) => T | null
  /** The value as a configuration has it. Default: the value as it is. */
  toConfig?(value: T): unknown
}

/** The settings of a check. */
export interface ConfiguredCheck {
  readonly enabled: boolean
  readonly severity?: Severity
  readonly messages?: { readonly [id: string]: Severity } | undefined
  readonly required?: boolean
  readonly options: { readonly [name: string]: unknown }
}

/** A value that needs no conversion. */
export const plain = <T>(): ValueType<T> => ({})

export const oneOf = <const Word extends string>(words: readonly Word[]): ValueType<Word> => ({
  parse: asWord(words),
})

export const text: ValueType<string | null> = { parse: asText }

export const texts: ValueType<readonly string[]> = { parse: asList }

export const truth: ValueType<boolean> = { parse: asTruth }

export const byteSize: ValueType<number | null> = { fromConfig: parseByteSize }

export const duration: ValueType<number> = {
  parse: asDuration,
  fromConfig: parseDuration,
  toConfig: formatDuration,
}

/** A duration, or 0. */
export const wait: ValueType<number> = {
  parse: asWait,
  fromConfig: parseWait,
  toConfig: (ms) => ms && formatDuration(ms),
}

export const path: ValueType<string | null> = {
  parse: asText,
  fromConfig: (file: string, directory) => resolve(directory, file),
}

export const database: ValueType<string | null> = {
  parse: asText,
  fromConfig: ({ url, file }: HistoryConfig, directory) =>
    url ?? (file === undefined ? null : resolve(directory, file)),
}

export const policy: ValueType<PolicyRules> = {
  fromConfig: ({ maxAge, ...rules }: PolicyConfig) => {
    const maxAgeMs = maxAge === undefined ? null : parseDuration(maxAge)
    return { ...rules, ...(maxAgeMs === null ? {} : { maxAgeMs }) }
  },
  toConfig: ({ maxAgeMs, ...rules }) => ({ ...rules, maxAge: maxAgeMs && formatDuration(maxAgeMs) }),
}

type ConfiguredChecks = { readonly [checkId: string]: ConfiguredCheck }

export const checks: ValueType<ConfiguredChecks> = {}

export const readCheckSettings = (written: NonNullable<Config['checks']>): ConfiguredChecks =>
  Object.fromEntries(
    Object.entries(written).map(([id, setting]): [string, ConfiguredCheck] => {
      if (setting === 'off') return [id, { enabled: false, options: {} }]
      if (typeof setting === 'string') return [id, { enabled: true, severity: setting, options: {} }]
      return [id, { options: {}, ...setting, enabled: true }]
    }),
  )

export const collectors: ValueType<NonNullable<Config['collectors']>> = {
  fromConfig: (written: NonNullable<Config['collectors']>, directory) =>
    Object.fromEntries(
      Object.entries(written).map(([factId, { tls, ...setting }]) => [
        factId,
        tls === undefined ? setting : { ...setting, tls: absolute(tls, directory) },
      ]),
    ),
}

const absolute = <T extends { readonly [part: string]: string }>(paths: T, directory: string): T =>
  Object.fromEntries(Object.entries(paths).map(([part, file]) => [part, resolve(directory, file)])) as T
