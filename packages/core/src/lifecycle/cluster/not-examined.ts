import { isWithoutNodes } from '../../evaluate/scope.ts'
import { facts } from '../../facts/facts.ts'
import { valueOf } from '../../snapshot/snapshot.ts'
import type { ClusterStateDefinition } from '../definition.ts'

export const notExamined: ClusterStateDefinition = {
  state: 'not-examined',
  meaning: 'Only the Admin API was read, which shows services but not the state of the nodes.',
  holds: 'no fabric address was given, and the Admin API answered',
  usualSeconds: null,
  ends: 'lasts',
  stage: null,
  next: 'any',
  judge: ({ snapshot }) =>
    isWithoutNodes(snapshot) && valueOf(snapshot, facts.adminApi) !== undefined
      ? { because: 'only the Admin API was read' }
      : null,
  nextSteps: () => [],
}
