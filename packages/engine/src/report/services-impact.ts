import type { ClusterState } from '@restate-preflight/core'
import type { Impact } from './report.ts'
import type { Examination } from './scope/examination.ts'

/** The impact in a run that has read only the Admin API. */
export const impactOfServices = (state: ClusterState, { failure, summary = '' }: Examination): Impact => ({
  stoppedPartitions: 0,
  nodes: [],
  ...(state === 'no-contact'
    ? { problem: 'the Admin API could not be read', effect: 'Nothing is known about the cluster.' }
    : (failure ?? { problem: null, effect: summary })),
})
