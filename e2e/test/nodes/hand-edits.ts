import type { operatorOf } from '../../src/operator.ts'
import type { Fault } from '../../src/solve.ts'

type HandEdit = Required<Pick<Fault, 'provoke' | 'byHand'>>

/** Edits of a cluster with 24 partitions that get no printed repair, each with the correction that the page of its check describes. */
export const handEdits = ({ patch, idOf }: ReturnType<typeof operatorOf>) => {
  const inTable = (path: string, wrong: string, right: string): HandEdit => ({
    provoke: () => patch('partition_table', path, wrong),
    byHand: { after: () => patch('partition_table', path, right) },
  })
  const mapFirstTo = (name: string) => async () =>
    patch('nodes_config', '/name_lookup/n1', (await idOf(name)).slice(1))
  return {
    count: {
      fault: 'num_partitions was edited by hand',
      finds: ['consistency/partition-count-matches count-differs'],
      ...inTable('/num_partitions', '25', '24'),
    } satisfies Fault,
    rangeEnd: (end: string): HandEdit => inTable('/partitions/1/1/key_range/end', end, '1537228672809129301'),
    name: {
      fault: 'A node name was mapped to another node by hand',
      finds: ['consistency/names-lead-to-nodes lookup-differs'],
      provoke: mapFirstTo('n2'),
      byHand: { after: mapFirstTo('n1') },
    } satisfies Fault,
  }
}
