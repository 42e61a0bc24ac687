import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { shape } from '../src/metadata/cursor.ts'
import { samples, type Sample } from './every-field.ts'
import { fieldsOf, genericPath, replaced, type FieldPath } from './fields.ts'
import type { Recording } from './lab.ts'
import { parsePrinted } from './normalise.ts'
import type { ServerVersion } from '@restate-preflight/local-cluster'
import { flex, type Plain } from './stored.ts'

/** How the decoder treats a field, determined by removing the field and by replacing its value. */
type Treatment = 'typed' | 'as stored' | 'not read'

interface Row {
  readonly field: string
  readonly treatment: Treatment
  readonly isRequired: boolean
}

const probe = 'probe-4711'

const rowOf = (sample: Sample, path: FieldPath): Row => {
  const read = (value: Plain) => {
    const shaped = shape(flex(asStored(value)), sample.read)
    return shaped.ok ? JSON.stringify(shaped.value) : null
  }
  const without = read(replaced(sample.value, path, undefined))
  const other = read(replaced(sample.value, path, { unknown: [probe] }))
  const treatment =
    other?.includes(probe) === true
      ? 'as stored'
      : without === read(sample.value) && other === without
        ? 'not read'
        : 'typed'
  // A segment with unreadable params does not affect the others, but it still needs the field.
  return {
    field: genericPath(path),
    treatment,
    isRequired: without === null || without.includes('unreadable'),
  }
}

/** Params are stored as JSON in a string. */
export const asStored = (value: Plain): Plain =>
  JSON.parse(JSON.stringify(value, bigints), (name, item: unknown) =>
    name === 'params'
      ? JSON.stringify(item)
      : typeof item === 'string' && /^\d+n$/.test(item)
        ? BigInt(item.slice(0, -1))
        : item,
  ) as Plain

const bigints = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? `${value}n` : value)

export const rowsOf = (sample: Sample): readonly Row[] => {
  const rows = fieldsOf(sample.value).map((path) => rowOf(sample, path))
  return [...Map.groupBy(rows, ({ field }) => field).values()].flatMap(([first]) => first ?? [])
}

export const recordedFields = async (
  version: ServerVersion,
): Promise<ReadonlyMap<string, ReadonlySet<string>>> => {
  const file = join(import.meta.dirname, 'recorded', `${version}.json`)
  const recording = Object.entries(JSON.parse(await readFile(file, 'utf8')) as Recording)
  return new Map(
    samples.map(({ key }) => {
      // The recorded rules come from the admin API, which uses other names.
      const own = recording.filter(([name]) => name !== 'rule_book' && name.replace(/\d+$/, 'N') === key)
      const paths = own.flatMap(([, { printed }]) =>
        fieldsOf(withParams(parsePrinted(printed))).map(genericPath),
      )
      return [key, new Set(paths)]
    }),
  )
}

const withParams = (value: Plain): Plain =>
  JSON.parse(JSON.stringify(value, bigints), (name, item: unknown) =>
    name === 'params' ? (JSON.parse(String(item)) as unknown) : item,
  ) as Plain
