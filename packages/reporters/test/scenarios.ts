import { type Check, defineCheck, facts, type Snapshot } from '@restate-preflight/core'
import { type AbortCause, type Confirmation, evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import {
  buildReport,
  type GatePolicy,
  type JudgedCheck,
  type Report,
  type WaiverSet,
} from '@restate-preflight/engine'
import { addressOf, clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'

const nodeAlive = defineCheck({
  id: 'health/node-alive',
  should: 'every registered node is alive',
  severity: 'high',
  per: 'cluster',
  facts: { ident: facts.ident },
  absence: { judged: ['ident'] },
  settleMs: 0,
  messages: {
    silent: {
      summary: '{nodes} gave no answer.',
      details: '{count} of {all} nodes answer.',
      impact: 'Partitions and logs on {nodes} have one copy fewer; one more node down may stop writes.',
      fix: [
        'Start {nodes} or restore its network connection, then run `restate-preflight status` to follow it.',
      ],
    },
  },
  run({ missing, nodes, nameOf, report }) {
    const silent = [...missing('ident').keys()]
    if (silent.length === 0) return
    report(
      'silent',
      { nodes: silent.map(nameOf).join(', '), count: nodes.length - silent.length, all: nodes.length },
      { targets: silent.map((id) => ({ kind: 'node', id })), magnitude: silent.length },
    )
  },
})

const roleReady = defineCheck({
  id: 'health/role-ready',
  should: 'every role of every node is ready',
  severity: 'medium',
  per: 'node',
  facts: { ident: facts.ident },
  settleMs: 6_000,
  messages: {
    starting: {
      summary: 'The admin role of {node} is {status}.',
      details: 'admin: {status}.',
      impact: 'The node serves no queries and takes no part in leader placement.',
      fix: ['Look into the log of {node}.'],
    },
  },
  run({ facts, target, report }) {
    const { adminStatus } = facts.ident
    if (adminStatus !== 'ready') report('starting', { node: target.id, status: adminStatus })
  },
})

const storeReadable = defineCheck({
  id: 'health/metadata-readable',
  should: 'every node reads the metadata store',
  severity: 'critical',
  per: 'node',
  // A run that reads no probes would not claim that the cluster works.
  facts: { read: facts.linearizableRead, probes: facts.probes },
  settleMs: 6_000,
  messages: {
    slow: {
      summary: 'Reading metadata through {node} took {ms} ms.',
      details: '{ms} ms.',
      impact: 'Leaders change slowly.',
      fix: ['Look at disk and load of the metadata servers.'],
    },
  },
  run({ facts, target, report }) {
    const { tookMs } = facts.read
    if (tookMs > 1000) report('slow', { node: target.id, ms: tookMs }, { severity: 'low' })
  },
})

const sameVersion = defineCheck({
  id: 'consistency/cache-matches-store',
  should: "every node's cached partition table has the store's version",
  severity: 'medium',
  per: 'node',
  facts: { cached: facts.cachedPartitionTable, stored: facts.stored },
  settleMs: 10_000,
  messages: {
    behind: {
      summary: 'The partition table in the cache of {node} is older than the one in the store.',
      details: 'Version {cached}.',
      impact: 'The node routes invocations by an old table.',
      fix: ['Look for errors of metadata synchronisation in the log of {node}.'],
    },
  },
  run({ facts, read, target, report }) {
    const cached = facts.cached.version ?? 0
    const stored = read('stored', 'partition_table')?.version ?? 0
    if (cached < stored) report('behind', { node: target.id, cached })
  },
})

const provisioned = defineCheck({
  id: 'provisioning/provisioned',
  should: 'the cluster is provisioned',
  severity: 'high',
  per: 'cluster',
  phase: 'always',
  facts: { nodes: facts.ident },
  absence: { judged: ['nodes'] },
  settleMs: 0,
  messages: {
    waiting: {
      summary: 'No node belongs to a cluster yet.',
      details: '{waiting} nodes wait.',
      impact: 'Nothing can be deployed.',
      fix: [{ text: 'See', command: 'restate-preflight status' }],
    },
  },
  run({ available, report }) {
    const waiting = [...available('nodes').values()].filter(({ nodeId }) => nodeId === null)
    if (waiting.length > 0) report('waiting', { waiting: waiting.length })
  },
})

const broken = defineCheck({
  id: 'acme/audit-trail',
  should: 'the audit trail is complete',
  severity: 'low',
  required: false,
  facts: {},
  run: () => {
    const error = new TypeError("Cannot read properties of undefined (reading 'length')")
    throw Object.assign(error, { stack: 'TypeError\n    at run (/acme/audit-trail.ts:14:3)' })
  },
})

/** A check that reports texts, and no more than it has to. */
const brief = defineCheck({
  id: 'acme/even-ids',
  should: 'no node has an odd ID',
  per: 'node',
  facts: { ident: facts.ident },
  run: ({ facts, target, nameOf, report }) => {
    if (Number(facts.ident.nodeId?.id) % 2 === 1) report(`${nameOf(target.id)} has an odd ID`)
  },
})

const builtIn = [nodeAlive, roleReady, storeReadable, sameVersion, provisioned]

interface Scenario {
  readonly snapshot: Snapshot
  readonly checks?: readonly Check[]
  readonly confirmation?: Confirmation
  readonly abortedBy?: AbortCause
  readonly leftOut?: readonly Check[]
  readonly waivers?: WaiverSet
  readonly policy?: Partial<GatePolicy>
}

export const reportOf = (scenario: Scenario): Report => {
  const { snapshot, checks = builtIn, confirmation = 'confirmed', abortedBy = null, leftOut = [] } = scenario
  const lifecycle = lifecycleOf(snapshot)
  const { waivers, policy } = scenario
  const judge = (check: Check): JudgedCheck => ({
    check,
    required: check.required ?? true,
    durationMs: 0.4,
    judgements: evaluateCheck(check, { snapshot, lifecycle, options: {} }).map(({ target, outcome }) => ({
      target,
      outcome:
        outcome.kind === 'finding'
          ? { kind: 'finding', drafts: outcome.drafts.map((draft) => ({ draft, confirmation })) }
          : outcome,
    })),
  })
  const skip = (check: Check): JudgedCheck => ({
    check,
    required: false,
    durationMs: 0,
    judgements: [
      { target: { kind: check.per, id: '*' }, outcome: { kind: 'skipped', reason: 'not selected' } },
    ],
  })
  return buildReport({
    tool: {
      name: 'restate-preflight',
      version: '0.1.0',
      plugins: [{ name: '@restate-preflight/plugin-health', version: '0.1.0' }],
    },
    run: { id: '01J0000000000000000000TEST', profile: 'default', abortedBy },
    policy: { failOn: 'high', failOnUnknown: 'required', ...policy },
    waivers,
    snapshot: { ...snapshot, endedAt: '2026-01-01T12:00:02.000Z', cost },
    lifecycle,
    checks: [...checks.map(judge), ...leftOut.map(skip)],
  })
}

const cost = {
  rpcs: 41,
  bytesReceived: 20_480,
  durationMs: 312,
  effects: ['linearizable-read', 'local-read'],
}

const layersOf = (address: string) => [`TCP ${address.replace('http://', '')}`, 'connection refused']

/** A node down as a real run reports it: with the layers of the failure. */
const nodeDown = () => {
  const snapshot = clusterBuilder().down('N2').build()
  const ident = snapshot.facts[facts.ident.id]
  const fact = ident?.['N2']
  if (ident === undefined || fact?.status !== 'unavailable') throw new Error('N2 is not down')
  const error = { ...fact.error, layers: layersOf(addressOf(2)) }
  const changed = { ...snapshot.facts, [facts.ident.id]: { ...ident, N2: { ...fact, error } } }
  return { ...snapshot, facts: changed }
}

const manyBehind = () => {
  const builder = clusterBuilder({ nodes: 14 })
  for (let id = 1; id <= 13; id++) {
    builder.change(facts.cachedPartitionTable, (digest) => ({ ...digest, version: 4 }), `N${id}`)
  }
  return builder.build()
}

const behindByOne = () =>
  clusterBuilder()
    .change(facts.cachedPartitionTable, (digest) => ({ ...digest, version: 4 }), 'N3')
    .build()

/** What a later stage of the run says: which finding the others follow from. */
const caused = (report: Report, cause: string, by: readonly string[]): Report => {
  const idOf = (check: string) => report.findings.find((finding) => finding.check === check)?.id ?? null
  const causeOf = (check: string, own: string | null) => (by.includes(check) ? idOf(cause) : own)
  return {
    ...report,
    findings: report.findings.map((finding) => ({
      ...finding,
      causedBy: causeOf(finding.check, finding.causedBy),
    })),
    checks: report.checks.map((check) => ({
      ...check,
      unknown: check.unknown.map((item) => ({ ...item, causedBy: causeOf(check.id, item.causedBy) })),
    })),
  }
}

/** One node down, and what comes of it: a role that does not start, since it finds no copy; a slow store; a cache behind. */
const downWithConsequences = () =>
  reportOf({
    snapshot: clusterBuilder()
      .down('N2')
      .change(facts.ident, (ident) => ({ ...ident, adminStatus: 'starting-up' as const }), 'N3')
      .change(facts.linearizableRead, (read) => ({ ...read, tookMs: 2400 }), 'N1')
      .change(facts.cachedPartitionTable, (digest) => ({ ...digest, version: 4 }), 'N3')
      .build(),
  })

const consequences = ['health/role-ready', 'health/metadata-readable', 'consistency/cache-matches-store']

/** One node down, which is waived, and a cache that is behind. */
const accepted = (): Report => {
  const snapshot = clusterBuilder()
    .down('N2')
    .change(facts.linearizableRead, (read) => ({ ...read, tookMs: 2400 }), 'N1')
    .change(facts.cachedPartitionTable, (digest) => ({ ...digest, version: 4 }), 'N3')
    .build()
  const waiver = {
    id: 'n2-repair',
    check: 'health/node-alive',
    message: null,
    key: null,
    targets: [{ kind: 'node', id: 'N2' }],
    reason: 'a new disk is on its way',
    owner: 'ops',
    ticket: 'OPS-7',
    createdAt: '2025-12-01T00:00:00.000Z',
    expiresAt: '2026-01-31T18:00:00.000Z',
    maxMagnitude: 1,
    severity: 'high',
    cluster: null,
  } as const
  return reportOf({
    snapshot,
    waivers: {
      file: 'waivers.yaml',
      waivers: [waiver],
    },
    policy: {
      policy: { maxFindings: { low: 0 }, requiredChecks: ['health/*'], minCoverage: 0.99, maxAgeMs: 60_000 },
    },
  })
}

/** The reports that golden files show. */
export const scenarios: Readonly<Record<string, () => Report>> = {
  healthy: () => reportOf({ snapshot: clusterBuilder().build() }),
  'node-down': () => reportOf({ snapshot: nodeDown() }),
  'node-hung': () => reportOf({ snapshot: clusterBuilder().down('N3', 'RP3001').build() }),
  unprovisioned: () => reportOf({ snapshot: unprovisionedBuilder().build() }),
  'no-contact': () =>
    reportOf({ snapshot: clusterBuilder({ nodes: 1 }).down('N1').lose(facts.nodesConfiguration).build() }),
  'many-targets': () => reportOf({ snapshot: manyBehind() }),
  transient: () => reportOf({ snapshot: behindByOne(), confirmation: 'transient' }),
  'broken-plugin': () =>
    reportOf({ snapshot: behindByOne(), checks: [...builtIn, broken], confirmation: 'unconfirmed' }),
  'texts-only': () => reportOf({ snapshot: clusterBuilder().build(), checks: [brief] }),
  'cut-short': () =>
    reportOf({
      snapshot: clusterBuilder().lose(facts.linearizableRead, 'N1', 'RP6002').build(),
      checks: [storeReadable],
      leftOut: [nodeAlive, roleReady],
      abortedBy: 'SIGINT',
    }),
  folded: () => ({
    ...caused(downWithConsequences(), 'health/node-alive', consequences),
    plugins: undefined,
  }),
  accepted: () => accepted(),
  'nothing-selected': () => reportOf({ snapshot: clusterBuilder().build(), checks: [] }),
}
