import { errorCodes } from '@restate-preflight/core/host'
import type { EpochMetadata, MetadataValue, PartitionTable } from '@restate-preflight/core/model'
import type { StoreRead } from './read-through-any.ts'
import type { TaskGroup } from './signals.ts'

type EpochRead = StoreRead<MetadataValue<EpochMetadata> | null>

/**
 * Maximum number of concurrent reads. If all partitions were read at once, queued reads could reach their deadline before they are
 * sent, and their route would seem to hang.
 */
const lanes = 32

/** Reads the epoch of each partition once, as soon as a table names the partition. */
export interface EpochReader {
  want(table: PartitionTable): void
  readonly reads: ReadonlyMap<number, EpochRead>
}

export const createEpochReader = (
  tasks: TaskGroup,
  readOne: (partitionId: number) => Promise<EpochRead>,
): EpochReader => {
  const reads = new Map<number, EpochRead>()
  const known = new Set<number>()
  const queue: number[] = []
  let next = 0
  let open = 0
  let silence: EpochRead | undefined

  const lane = async (): Promise<void> => {
    while (next < queue.length) {
      const id = queue[next++] ?? 0
      // If the store hangs, only one group of reads waits for the deadline.
      const read: EpochRead = silence ?? (await readOne(id))
      if (!read.reply.ok && read.reply.error.code === errorCodes.noAnswer) silence = read
      reads.set(id, read)
    }
    open -= 1
  }
  return {
    reads,
    want: ({ partitions }) => {
      for (const { id } of partitions) {
        if (known.has(id)) continue
        known.add(id)
        queue.push(id)
      }
      for (let more = Math.min(lanes - open, queue.length - next); more > 0; more--) {
        open += 1
        tasks.add(lane())
      }
    },
  }
}
