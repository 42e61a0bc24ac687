import { isCalm, type Record, type Run, suspects, verdictOn } from '@restate-preflight/local-cluster/harness'
import {
  failingHandlers,
  haveCallersSucceeded,
  meets,
  noticeMs,
  type ServiceRecord,
} from './service-verdicts.ts'

export type Part = 'nodes' | 'services'

export interface JudgedRun extends Run {
  /** Whether the report has an outage of a handler, or a finding about services that fails the run. */
  readonly blamesServices: boolean
  /** Set for `gate pre-deploy` with only the Admin API: whether a query of the proof failed both before and after the run. */
  readonly adminApi?: 'shows-outage' | 'answers'
}

export type Seen = Record & ServiceRecord

export interface Judgement {
  readonly verdict:
    | { readonly kind: 'right' | 'inconclusive' | 'crash' | 'hang' }
    | { readonly kind: 'false alarm'; readonly part: Part }
    | { readonly kind: 'false pass'; readonly part: Part; readonly failing: readonly string[] }
  /** The broken part, if callers had failed for `noticeMs` at the start of the run, and still did at its end. */
  readonly mustFail: Part | null
  /** The parts about which an alarm would have been false. */
  readonly mustPass: readonly Part[]
}

/** Compares a run with the results of all callers. Call it when the calls that decide it have ended or had their time. */
export const judgementOf = (run: JudgedRun, seen: Seen, nowMs: number): Judgement => {
  // A deployment may be the cure for a handler.
  const handlers = run.adminApi === undefined ? failingHandlers(run, seen) : []
  const hasHung =
    run.adminApi !== 'answers' && suspects({ beganMs: run.beganMs - noticeMs }, seen, run.endedMs).length > 0
  // Faults of either part can make the callers of the other one fail, so the fault decides.
  const broken = seen.breakages.some((one) => meets(one, run)) ? 'services' : 'nodes'
  const mustPass = calmParts(run, seen, nowMs)
  return {
    verdict: verdictOf(run, seen, { handlers, broken, mustPass }),
    mustFail: handlers.length > 0 || (hasHung && broken === 'nodes') ? broken : null,
    mustPass,
  }
}

interface Truth {
  readonly handlers: readonly string[]
  readonly broken: Part
  readonly mustPass: readonly Part[]
}

const verdictOf = (
  run: JudgedRun,
  seen: Seen,
  { handlers, broken, mustPass }: Truth,
): Judgement['verdict'] => {
  const ofNodes = verdictOn(run, seen)
  if (ofNodes.kind === 'crash' || ofNodes.kind === 'hang') return { kind: ofNodes.kind }
  if (run.exitCode === 0) {
    // limits.md lists the outages in which queries are still answered.
    const partitions = ofNodes.kind === 'false pass' && run.adminApi !== 'answers' ? ofNodes.partitions : []
    const failing = [...partitions.map((partition) => `partition ${partition}`), ...handlers]
    return failing.length > 0 ? { kind: 'false pass', part: broken, failing } : { kind: 'right' }
  }
  if (run.exitCode === 3) return { kind: mustPass.includes('nodes') ? 'inconclusive' : 'right' }
  const part = run.blamesServices ? 'services' : 'nodes'
  return mustPass.includes(part) ? { kind: 'false alarm', part } : { kind: 'right' }
}

/** A node that is down justifies an alarm about nodes while all callers succeed, but not one about services. */
const calmParts = (run: Run, seen: Seen, nowMs: number): readonly Part[] => {
  if (haveCallersSucceeded(run, seen, nowMs) !== 'yes') return []
  // Calls that a full ingress has refused say nothing about the nodes.
  const calls = seen.calls.filter(
    ({ beganMs }) => !seen.breakages.some((one) => meets(one, { beganMs, endedMs: beganMs })),
  )
  return isCalm(run, { ...seen, calls }) ? ['nodes', 'services'] : ['services']
}
