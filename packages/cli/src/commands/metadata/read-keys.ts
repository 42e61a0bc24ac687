import type { MetadataReader, MetadataRead } from '@restate-preflight/cluster'
import type { PartitionTable } from '@restate-preflight/core/model'
import { listMetadataKeys, wellKnownKeys } from '@restate-preflight/core/host'

/** Reads the given keys from the store, or all keys if none is given. */
export const readKeys = async (
  reader: MetadataReader,
  keys: readonly string[],
): Promise<readonly MetadataRead[]> =>
  keys.length === 0
    ? readAll(reader)
    : Promise.all(keys.map((key) => reader.read({ key, at: 'linearizable', node: null })))

/** Reads all keys. The epoch keys are derived from the partition table. */
const readAll = async (reader: MetadataReader): Promise<readonly MetadataRead[]> => {
  const read = (key: string) => reader.read({ key, at: 'linearizable', node: null })
  const first = await read('partition_table')
  const table = tableOf(first)
  // If the metadata store does not answer, reading more keys would only take time.
  const keys = first.status === 'unread' ? [...wellKnownKeys] : listMetadataKeys(table)
  return first.status === 'unread'
    ? keys.map((key): MetadataRead => ({ ...first, reading: { ...first.reading, key } }))
    : Promise.all(keys.map(async (key) => (key === 'partition_table' ? first : read(key))))
}

const tableOf = (read: MetadataRead): PartitionTable | undefined =>
  read.status === 'present' && read.content.object?.kind === 'partition-table'
    ? read.content.object.value
    : undefined
