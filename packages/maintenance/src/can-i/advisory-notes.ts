import { counted, type Snapshot } from '@restate-preflight/core'
import { isAboutServices, lifecycleOf, neededFacts } from '@restate-preflight/core/host'
import type { PlannedCheck, SnapshotSource } from '@restate-preflight/engine'
import {
  compareFindings,
  listFoundDrafts,
  findingsOf,
  judgeSnapshot,
  withoutExplained,
} from '@restate-preflight/engine/parts'

const maxNotes = 3

/** A source whose first snapshot also has the facts of the advisory checks, and the findings of these checks as notes for an answer. */
export const withAdvisoryNotes = (
  source: SnapshotSource,
  checks: readonly PlannedCheck[],
): { readonly source: SnapshotSource; readonly notes: () => readonly string[] } => {
  const advisory = checks.filter((planned) => planned.advisory === true)
  const ids = neededFacts(advisory.map(({ check }) => check)).map(({ id }) => id)
  // A note is not worth a long scan.
  const isNeeded = checks.some((planned) => planned.advisory !== true && isAboutServices(planned.check))
  const calls = isNeeded ? undefined : 'if-few'
  let first: Snapshot | undefined
  return {
    source: {
      live: source.live,
      // Later reads decide whether a node may stop now, so queries must not delay them.
      collect: async (request) =>
        first === undefined
          ? (first = await source.collect({ ...request, calls, needs: new Set([...request.needs, ...ids]) }))
          : source.collect(request),
    },
    notes: () => (first === undefined ? [] : notesIn(first, advisory)),
  }
}

const notesIn = (snapshot: Snapshot, advisory: readonly PlannedCheck[]): readonly string[] => {
  const results = judgeSnapshot(advisory, snapshot, lifecycleOf(snapshot))
  const shown = new Set(withoutExplained(listFoundDrafts(results)).map(({ draft }) => draft))
  const judged = results.map(({ planned, judgements, durationMs }) => ({
    ...planned,
    durationMs,
    judgements: judgements.flatMap(({ target, outcome }) => {
      if (outcome.kind !== 'finding') return []
      const drafts = outcome.drafts
        .filter((draft) => shown.has(draft))
        .map((draft) => ({ draft, confirmation: 'unconfirmed' as const }))
      return [{ target, outcome: { kind: outcome.kind, drafts } }]
    }),
  }))
  const findings = findingsOf(judged, snapshot)
    .graded.map(({ finding }) => finding)
    .filter(({ severity }) => severity !== 'info')
    .sort(compareFindings)
  const left = findings.length - maxNotes
  return [
    ...findings
      .slice(0, maxNotes)
      .map(({ summary, check }) => `${summary} (${check}). This does not change the answer.`),
    ...(left > 0 ? [`check shows ${counted(left, 'more finding')} of this kind.`] : []),
  ]
}
