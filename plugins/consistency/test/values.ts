import { facts } from '@restate-preflight/core'
import type { NodesConfiguration, Partition, RegisteredNode } from '@restate-preflight/core/model'
import { withVersion } from './chains.ts'

export const nodes = (
  version: number,
  third: Partial<RegisteredNode> | null,
  more: Partial<NodesConfiguration> = {},
) =>
  withVersion('nodes_config', version).change(facts.nodesConfiguration, (value) => ({
    ...value,
    ...more,
    version,
    nodes: value.nodes.flatMap((node) =>
      node.id !== 3 ? node : third === null ? [] : { ...node, ...third },
    ),
  }))
export const inGeneration = (generation: number) => ({ currentGeneration: { id: 3, generation } })

export const table = (version: number, change: (partition: Partition) => Partial<Partition> = () => ({})) =>
  withVersion('partition_table', version).change(facts.partitionTable, (value) => ({
    ...value,
    version,
    partitions: value.partitions.map((partition) => ({ ...partition, ...change(partition) })),
  }))
export const shortened = ({ id }: Partition) => (id === 0 ? { end: '7' } : {})

export const epoch = (version: number, value: string) =>
  withVersion('pp_epoch_0', version).change(
    facts.epoch,
    (stored) => stored && { ...stored, version, epoch: value },
    '0',
  )
