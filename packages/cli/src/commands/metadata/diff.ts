import type { MetadataReader } from '@restate-preflight/cluster'
import { nodeNames } from '@restate-preflight/core'
import { codecs } from '@restate-preflight/core/model'
import {
  compareContents,
  exitCodes,
  type MetadataDiffReport,
  nodesInContents,
  reportSchemaVersion,
} from '@restate-preflight/engine'
import { advised, describeNode } from './access.ts'
import { dropBody } from './get.ts'
import type { OperandContents } from './operands.ts'

/** The differences between two sources. If the store does not have a key, a cache with version 0 is not a difference. */
export const diffReport = (
  before: OperandContents,
  after: OperandContents,
  reader: MetadataReader | null,
): MetadataDiffReport => {
  const keys = [...before.contents.keys()].filter(
    (key) => after.contents.has(key) && !bothEmpty(key, before, after),
  )
  const only = ({ contents, registry }: OperandContents) => ({
    contents: new Map(keys.map((key) => [key, contents.get(key) ?? null] as const)),
    registry,
  })
  const nodes =
    reader?.nodes.map(describeNode) ?? [before, after].flatMap(({ contents }) => nodesInContents(contents))
  const compressed = findCompressed(keys, before, after)
  return {
    schemaVersion: reportSchemaVersion,
    before: before.name,
    after: after.name,
    nodes,
    keys,
    changes: compareContents(only(before), only(after), nodeNames(nodes)),
    ...(compressed.length > 0 && { compressed }),
    unread: [before, after].flatMap((place) =>
      [...place.unread].map(([key, error]) => ({
        key,
        place: place.name,
        error: reader === null ? error : advised(error, reader),
      })),
    ),
  }
}

const findCompressed = (
  keys: readonly string[],
  ...places: readonly OperandContents[]
): NonNullable<MetadataDiffReport['compressed']> =>
  keys.flatMap((key) => {
    const [before, after] = places.map(({ contents }) => contents.get(key))
    if (before == null || after == null || ![before.codec, after.codec].includes(codecs.zstdBilrost))
      return []
    return { key, before: dropBody(before), after: dropBody(after) }
  })

const bothEmpty = (key: string, ...places: readonly OperandContents[]): boolean =>
  places.every(({ contents }) => (contents.get(key)?.version ?? 0) === 0)

/** As in `diff`: 0 for no differences, 1 for differences, and 3 if something could not be read. */
export const diffExitCode = ({ changes, unread, keys }: MetadataDiffReport): number => {
  if (changes.length > 0) return exitCodes.failed
  return unread.length > 0 || keys.length === 0 ? exitCodes.inconclusive : exitCodes.passed
}
