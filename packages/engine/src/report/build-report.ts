import {
  type Action,
  brokenConnections,
  compareText,
  componentsOf,
  type ErrorRecord,
  facts,
  type Finding,
  type Lifecycle,
  type Snapshot,
  type Target,
  valueOf,
} from '@restate-preflight/core'
import {
  type AbortCause,
  actionsFor,
  errorCodes,
  factOf,
  isWithoutNodes,
  partsOf,
  pluginOf,
  podsIn,
  reviewProvisioning,
  stuckPartitions,
  type Tolerance,
  toleranceOf,
  whyTooOld,
  worstSeverity,
} from '@restate-preflight/core/host'
import { firstReasons } from './first-names.ts'
import { gradeMarkOf } from './grade.ts'
import type { GatePolicy } from './verdict.ts'
import type { WaiverSet } from '../waive/waiver.ts'
import { holdingIn, waiversInUse } from './waivers-in-use.ts'
import { askBeforeRestart, canFindBans, listNodesToRestart } from './ask-before-restart.ts'
import { selectEvidence, findEvidence } from './evidence.ts'
import { explanations } from './explanations.ts'
import { compareFindings, findingsOf } from './findings.ts'
import { concludeReport, type ReportDraft } from './conclude.ts'
import type { BanSearch } from './restart-evidence.ts'
import { summarizeRestarts } from './restart-rules.ts'
import { impactOf } from './impact.ts'
import { applicableCount, judgedCount, type JudgedCheck } from '../judge/judged-check.ts'
import { type Examinations, examine, scopeOf } from './scope/scope.ts'
import { describeOutages } from './outages/outages.ts'
import { waiveResult } from './waived-results.ts'
import { waiversReport } from './waivers-report.ts'
import {
  logsOf,
  metadataServiceOf,
  metadataStoreOf,
  nodeDetails,
  partitionsOf,
  servicesReportOf,
} from './overview/index.ts'
import {
  reportSchemaVersion,
  type CheckReport,
  type ClusterReport,
  type NodeReport,
  type Report,
  type StatusReport,
} from './report.ts'
import { withClues } from './unusual/with-clues.ts'
import { keepBanChecks, insteadOfRestart, type RestartBan, withRestartWarning } from './restart-ban.ts'
import { withPods } from './pods.ts'

/** The input of a report. */
export interface ReportInput extends Pick<Report, 'history' | 'comparedWith' | 'firstRecordedRun'> {
  readonly tool: Report['tool']
  readonly run: {
    readonly id: string
    readonly profile: string
    /** The cluster of the configuration; null if only addresses were given. */
    readonly cluster?: string | null | undefined
    readonly isFromFile?: boolean
    readonly abortedBy: AbortCause | null
  }
  readonly snapshot: Snapshot
  /** The first snapshot of the run and its re-checks, which show the counters that rise. */
  readonly reads?: readonly Snapshot[]
  readonly lifecycle: Lifecycle
  readonly checks: readonly JudgedCheck[]
  /** Accepted problems. Findings that they cover do not count. */
  readonly waivers?: WaiverSet | undefined
  /** Whether to include the metadata store as seen by each node. Default false. */
  readonly withStore?: boolean
  /** Default: `checks` are all that can forbid restarts, and no history is needed. */
  readonly search?: BanSearch
}

type Advise = (error: ErrorRecord) => ErrorRecord

/** Further items are counted, not listed. */
const maxListed = 100

/** The state of the cluster and its nodes, without check results. */
export const buildStatus = (
  input: Pick<ReportInput, 'tool' | 'run' | 'snapshot' | 'lifecycle' | 'withStore'>,
): StatusReport => {
  const { schemaVersion, tool, run, scope, cluster, errors } = draftReport({ ...input, checks: [] })
  return { schemaVersion, tool, run, scope, cluster, errors }
}

/** The report of a snapshot that is current. */
export const buildReport = (input: ReportInput & { readonly policy: GatePolicy }): Report =>
  concludeReport(draftReport(input), input.policy, {
    nowMs: Date.parse(input.snapshot.endedAt),
    abortedBy: input.run.abortedBy,
  })

/** Groups the findings, applies the waivers, and describes the cluster. Pure. The order of the input does not matter. */
export const draftReport = (input: ReportInput): ReportDraft => {
  const { snapshot, lifecycle, history, comparedWith, firstRecordedRun, reads = [snapshot] } = input
  const judged = input.checks.toSorted((a, b) => compareText(a.check.id, b.check.id))
  const pods = podsIn(snapshot)
  const waivers = holdingIn(input.waivers?.waivers ?? [], snapshot)
  const { search = { banChecks: keepBanChecks(judged) } } = input
  const clues = new Map(judged.map(({ check }) => [check.id, check.clues]))
  const { graded, restarts } = findingsOf(judged, snapshot, waivers, {
    explain: (found) =>
      withClues(found, clues.get(found.finding.check) ?? [], { snapshot, reads, lifecycle }),
    search,
  })
  const ban = restarts.answer === 'ban' ? restarts.ban : null
  const isBanOpen =
    restarts.answer === 'unconfirmed-ban' || (restarts.answer === 'unknown' && canFindBans(snapshot))
  const restarted = isBanOpen ? listNodesToRestart(snapshot) : []
  const firstSteps = new Map(restarted.map((node) => [node, askBeforeRestart([node], snapshot, restarts)]))
  const advise = adviceIn(snapshot, lifecycle, ban, firstSteps)
  const ofNodes = new Set(judged.flatMap(({ check }) => (check.per === 'node' ? check.id : [])))
  const findings = graded
    .map(({ finding }) => (ofNodes.has(finding.check) ? withPods(finding, pods) : finding))
    .sort(compareFindings)
  const explain = explanations(findings, judged, snapshot)
  const { id, profile, cluster = null, abortedBy } = input.run
  const coverage = coverageOf(judged)
  const examined = examine(input)
  const scope = scopeOf(examined)
  const checks = judged.map((one) =>
    waiveResult(checkReport(one, findings, { explain, advise }), one, waivers, scope),
  )
  const ofResults = new Set(checks.flatMap(({ waiver }) => waiver?.id ?? []))
  const adminUrl = valueOf(snapshot, facts.adminApi)?.address
  const seen = clusterReport(input, examined, advise, askBeforeRestart(restarted, snapshot, restarts))
  const partitions = selectEvidence(judged, findEvidence(snapshot, lifecycle, seen.outages ?? []))
  return {
    schemaVersion: reportSchemaVersion,
    tool: input.tool,
    run: {
      id,
      profile,
      cluster,
      ...(cluster !== null && seen.name !== null && input.run.isFromFile === true && { isFromFile: true }),
      aborted: abortedBy !== null,
      startedAt: snapshot.takenAt,
      endedAt: snapshot.endedAt,
      ...snapshot.cost,
      addresses: isWithoutNodes(snapshot) ? [snapshot.adminUrl ?? ''] : snapshot.addresses,
      ...(adminUrl === undefined ? {} : { adminUrl }),
      ...(snapshot.kubernetes === undefined ? {} : { kubernetes: snapshot.kubernetes }),
    },
    scope,
    evidence: partitions,
    restarts: summarizeRestarts(restarts, search),
    ...(history && { history }),
    ...(comparedWith && { comparedWith }),
    ...(firstRecordedRun && { firstRecordedRun }),
    cluster: ban === null ? seen : withRestartWarning(seen, ban, examined),
    grade: { ...gradeMarkOf(graded), wouldBe: null },
    coverage,
    waivers:
      input.waivers === undefined
        ? null
        : waiversReport(
            input.waivers.file,
            waiversInUse(input.waivers, { snapshot, checks: judged, ofResults }),
            findings,
          ),
    checks,
    findings,
    errors: errorsOf(snapshot, judged).map(advise),
  }
}

interface ErrorWording {
  readonly explain: (error: ErrorRecord) => string | null
  readonly advise: Advise
}

const checkReport = (
  judged: JudgedCheck,
  findings: readonly Finding[],
  { explain, advise }: ErrorWording,
): CheckReport => {
  const { check, judgements } = judged
  const own = findings.filter((finding) => finding.check === check.id)
  const unknown = judgements.flatMap(({ target, outcome }) => {
    if (outcome.kind !== 'unknown' && outcome.kind !== 'error') return []
    const causedBy = outcome.kind === 'error' ? null : explain(outcome.error)
    return [{ target, error: advise(outcome.error), causedBy }]
  })
  const outOfReach = outOfReachOf(judged)
  return {
    id: check.id,
    plugin: pluginOf(check.id),
    summary: check.should,
    tags: check.tags,
    outcome: outcomeOf(judged),
    severity: worstSeverity(own.map(({ severity }) => severity)),
    required: judged.required,
    ...(judged.onlyInOutage && { onlyInOutage: true }),
    ...(judged.advisory && { advisory: true }),
    durationMs: judged.durationMs,
    findings: own.map(({ id }) => id),
    reason: reasonOf(judged),
    targets: {
      applicable: applicableCount(judged),
      judged: judgedCount(judged),
      affected: judgements.filter(({ outcome }) => outcome.kind === 'finding').length,
    },
    unknown: unknown.slice(0, maxListed),
    ...(outOfReach.length === 0 ? {} : { outOfReach: outOfReach.slice(0, maxListed) }),
  }
}

const outOfReachOf = ({ judgements }: JudgedCheck): readonly Target[] =>
  judgements.flatMap(({ target, outcome }) =>
    outcome.kind === 'skipped' && outcome.outOfReach === true ? [target] : [],
  )

/** The worst outcome of all targets; skipped only if all targets were skipped. */
const outcomeOf = ({ judgements }: JudgedCheck): CheckReport['outcome'] => {
  const kinds = new Set(judgements.map(({ outcome }) => outcome.kind))
  const order = ['error', 'finding', 'unknown', 'pass'] as const
  return order.find((kind) => kinds.has(kind)) ?? 'skipped'
}

const reasonOf = ({ judgements }: JudgedCheck): string | null => {
  const messages = (kind: 'error' | 'unknown') =>
    judgements.flatMap(({ outcome }) =>
      outcome.kind === kind ? [`${outcome.error.code} ${outcome.error.message}`] : [],
    )
  const skips = judgements.flatMap(({ outcome }) => (outcome.kind === 'skipped' ? [outcome.reason] : []))
  const reasons = [...messages('error'), ...messages('unknown')]
  const shown = reasons.length > 0 ? reasons : skips.length === judgements.length ? skips : []
  return shown.length === 0 ? null : firstReasons(shown)
}

/** Also counts targets that this machine cannot reach, so that a limit for the coverage notices them. */
const coverageOf = (judged: readonly JudgedCheck[]): number => {
  const shares = judged.flatMap((check) => {
    const all = applicableCount(check) + outOfReachOf(check).length
    return all === 0 ? [] : [judgedCount(check) / all]
  })
  return shares.length === 0 ? 0 : shares.reduce((sum, share) => sum + share, 0) / shares.length
}

const clusterReport = (
  input: ReportInput,
  examined: Examinations,
  advise: Advise,
  firstSteps: readonly Action[],
): ClusterReport => {
  const { snapshot, lifecycle, withStore } = input
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const idents = snapshot.nodes.flatMap(({ key }) => valueOf(snapshot, facts.ident, key) ?? [])
  const reported = configuration?.nodes.map(({ binaryVersion }) => binaryVersion) ?? [null]
  const versions = reported.flatMap((version) => version ?? valueOf(snapshot, facts.adminApi)?.version ?? [])
  const services = servicesReportOf(snapshot)
  const { state, because, waitsFor, settling, transitions } = lifecycle
  const nextSteps = [...firstSteps, ...lifecycle.nextSteps]
  const details = nodeDetails(snapshot)
  const stuck = stuckPartitions(snapshot)
  const cluster = {
    name: configuration?.clusterName ?? idents[0]?.clusterName ?? null,
    fingerprint: configuration?.clusterFingerprint ?? null,
    versions: [...new Set(versions)].sort(compareText),
    ...(services === undefined ? {} : { services }),
    lifecycle: { state, because, since: null, waitsFor, nextSteps, settling, transitions },
    metadata: whyTooOld(snapshot) === null ? metadataServiceOf(snapshot) : null,
    store: withStore === true ? metadataStoreOf(snapshot, advise) : null,
    partitions: partitionsOf(snapshot, lifecycle, stuck),
    logs: logsOf(snapshot, lifecycle),
    tolerance: findKnownTolerance(snapshot, lifecycle),
    provisioning: state === 'unprovisioned' ? reviewProvisioning(snapshot) : null,
    nodes: snapshot.nodes.map((node): NodeReport => {
      const ident = factOf(snapshot, facts.ident, node.key)
      const registered = configuration?.nodes.find(({ id }) => id === node.id)
      const own = lifecycle.nodes.get(node.key)
      const value = ident.status === 'collected' ? ident.value : undefined
      return {
        id: node.key,
        generation: value?.nodeId?.generation ?? registered?.currentGeneration.generation ?? null,
        name: node.name,
        address: node.address,
        state: own?.state ?? 'unreachable',
        because: own?.because ?? '',
        version: registered?.binaryVersion ?? null,
        roles: (value?.roles ?? registered?.roles ?? []).toSorted(compareText),
        ageSeconds: value?.ageSeconds ?? null,
        error: ident.status === 'unavailable' ? advise(ident.error) : null,
        ...details(node),
      }
    }),
  }
  const outages = describeOutages(input, cluster)
  return { ...cluster, impact: impactOf(input, cluster, outages, examined), outages }
}

const findKnownTolerance = (snapshot: Snapshot, lifecycle: Lifecycle): Tolerance | null => {
  const parts = partsOf(snapshot, lifecycle)
  if ('unread' in parts) return null
  const components = componentsOf(parts)
  const distinct = new Set(components.map(({ nodes }) => nodes))
  return [...distinct].some((nodes) => [...nodes.values()].includes('unknown'))
    ? null
    : toleranceOf(components, brokenConnections(parts))
}

/**
 * Why addresses and nodes could not be reached, and which checks failed, without duplicates. Nodes that were not asked are not
 * errors.
 */
const errorsOf = (snapshot: Snapshot, judged: readonly JudgedCheck[]): readonly ErrorRecord[] => {
  const unreachable = [
    ...snapshot.addresses.map((address) => factOf(snapshot, facts.addressContact, address)),
    ...snapshot.nodes.map(({ key }) => factOf(snapshot, facts.ident, key)),
    ...(isWithoutNodes(snapshot) ? [factOf(snapshot, facts.adminApi)] : []),
  ].flatMap((fact) =>
    fact.status === 'unavailable' && fact.error.code !== errorCodes.nodeSkipped ? [fact.error] : [],
  )
  const failed = judged.flatMap(({ judgements }) =>
    judgements.flatMap(({ outcome }) => (outcome.kind === 'error' ? [outcome.error] : [])),
  )
  const unique = new Map(
    [...unreachable, ...failed].map((error) => [`${error.code} ${error.target} ${error.message}`, error]),
  )
  return [...unique.values()].slice(0, maxListed)
}

/** Adds the steps to fix an error, depending on the state of the cluster and the affected node. */
export const adviceIn = (
  snapshot: Pick<Snapshot, 'nodes'>,
  lifecycle: Pick<Lifecycle, 'state' | 'nodes'>,
  ban: RestartBan | null = null,
  firstSteps: ReadonlyMap<string, readonly Action[]> = new Map(),
): ((error: ErrorRecord) => ErrorRecord) => {
  const keys = new Map(
    snapshot.nodes.flatMap(({ key, address }) => [[address, key] as const, [key, key] as const]),
  )
  const allAnswer = [...lifecycle.nodes.values()].every(
    ({ state }) => state !== 'unreachable' && state !== 'hung',
  )
  return (error) => {
    const key = error.target === null ? undefined : keys.get(error.target)
    const node = key === undefined ? undefined : lifecycle.nodes.get(key)?.state
    // The usual steps for a node that fails include its restart.
    if (ban !== null && node !== undefined) return { ...error, actions: [insteadOfRestart(ban)] }
    const actions = actionsFor(error, { cluster: lifecycle.state, node, allAnswer })
    return { ...error, actions: [...(firstSteps.get(key ?? '') ?? []), ...actions] }
  }
}
