import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { notReadyText } from '@restate-preflight/core/helpers'

/** The note about a RestateCluster that is not Ready. It changes no answer, because the step that is asked about may be the repair. */
export const operatorNotes = (snapshot: Snapshot): readonly string[] =>
  (valueOf(snapshot, facts.pods)?.operator?.resources ?? [])
    .filter(({ kind, state }) => kind === 'RestateCluster' && state !== 'ready')
    .map(
      (cluster) =>
        `The operator currently registers no version with \`register.cluster\`. ${notReadyText(cluster)}`,
    )
