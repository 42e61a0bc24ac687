import type { ErrorRecord, Finding, Snapshot } from '@restate-preflight/core'
import { isCounted, isHiddenByWaiver, standingOf } from '@restate-preflight/core/host'
import type { JudgedCheck } from '../judge/judged-check.ts'

/**
 * The finding that explains why a fact could not be read, based on what its check declares. Returns the root cause, because a reader
 * should start there. A waived finding explains only what no other finding explains; otherwise the waiver would cover too much.
 */
export const explanations = (
  findings: readonly Finding[],
  judged: readonly JudgedCheck[],
  snapshot: Snapshot,
): ((error: ErrorRecord) => string | null) => {
  const checks = new Map(judged.map(({ check }) => [check.id, check]))
  const addresses = new Map(snapshot.nodes.map(({ key, address }) => [address, key]))
  const asRoots = findings.map((finding) => ({ finding, root: { ...finding, causedBy: null } }))
  const candidates = [
    ...asRoots.filter(({ root }) => isCounted(root)),
    ...asRoots.filter(({ root }) => isHiddenByWaiver(root)),
    ...asRoots.filter(({ finding }) => standingOf(finding) === 'advisory'),
  ].map(({ finding }) => finding)
  return ({ code, target }) => {
    const node = target === null ? null : (addresses.get(target) ?? target)
    const found = candidates.find(({ check, targets }) => {
      const definition = checks.get(check)
      if (definition?.explains?.some((known) => known === code) !== true) return false
      return definition.per !== 'node' || targets.some(({ kind, id }) => kind === 'node' && id === node)
    })
    return found === undefined ? null : (found.causedBy ?? found.id)
  }
}
