import { defineCheck, facts, type Check, type Severity, type Snapshot } from '@restate-preflight/core'
import type { ConfirmMode } from '@restate-preflight/core/host'
import { clusterBuilder, testTime, type ClusterBuilder } from '@restate-preflight/testkit'
import type { Clock } from '../src/clock.ts'
import { runChecks } from '../src/run/run.ts'
import type { CollectRequest, SnapshotSource } from '../src/source.ts'
import type { WaiverSet } from '../src/waive/waiver.ts'

const message = {
  summary: 'old: {node}',
  details: '{age}',
  impact: 'none',
  fix: ['Wait.'],
}

/** Finds nodes that are older than the limit, in seconds. */
export const young = (id: string, settleMs: number, severity: Severity, limit = 5_000): Check =>
  defineCheck({
    id,
    should: id,
    severity,
    per: 'node',
    facts: { ident: facts.ident },
    settleMs,
    messages: { old: message },
    run({ facts, target, report }) {
      const { ageSeconds } = facts.ident
      if (ageSeconds > limit) report('old', { node: target.id, age: ageSeconds })
    },
  })

/** Finds nodes that do not answer. */
export const alive = defineCheck({
  id: 'test/alive',
  should: 'every node answers',
  severity: 'high',
  per: 'node',
  facts: { ident: facts.ident },
  absence: { judged: ['ident'] },
  settleMs: 2_000,
  messages: { silent: { summary: 'silent: {node}' } },
  run({ look, target, report }) {
    if (look('ident').status === 'unavailable') report('silent', { node: target.id })
  },
})

/** A clock that advances only during sleep. */
export const testClock = () => {
  let time = Date.parse(testTime)
  const waits: number[] = []
  const clock: Clock = {
    random: () => 0,
    now: () => time,
    sleep: async (ms) => {
      waits.push(ms)
      time += ms
    },
  }
  return { clock, waits }
}

/** Gives these snapshots in order, then repeats the last one. */
export const sourceOf = (...looks: readonly ClusterBuilder[]) => {
  const requests: CollectRequest[] = []
  const source: SnapshotSource = {
    live: true,
    collect: async (request) => {
      requests.push(request)
      const look = looks[Math.min(requests.length, looks.length) - 1]
      if (look === undefined) throw new Error('no look')
      return look.build()
    },
  }
  return { source, requests }
}

/** Runs these checks, and records the pauses. */
export const run = async (
  source: SnapshotSource,
  checks: readonly Check[],
  confirm: ConfirmMode = 'findings',
  signal = new AbortController().signal,
  waivers?: WaiverSet,
  severity?: Severity,
) => {
  const { clock, waits } = testClock()
  const { report, recording } = await runChecks({
    source,
    plan: {
      planned: checks.map((check) => ({ check, required: true, options: {}, ...(severity && { severity }) })),
      left: [],
    },
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm,
    waivers,
    tool: { name: 'restate-preflight', version: '0.1.0', plugins: [] },
    profile: 'default',
    runId: 'r',
    signal,
    clock,
  })
  return { report, recording, waits }
}

/** N1 has been running for this time. */
export const aged = (ageSeconds: number): ClusterBuilder =>
  clusterBuilder().change(facts.ident, (ident) => ({ ...ident, ageSeconds }), 'N1')

/** A node that did not answer a request for this time. */
export const silentFor = (ms: number): ClusterBuilder => {
  const gaveUpAt = new Date(Date.parse(testTime) + ms).toISOString()
  const builder = clusterBuilder().down('N3', 'RP3001')
  return {
    ...builder,
    build: () => {
      const snapshot = structuredClone(builder.build()) as unknown as {
        endedAt: string
        facts: Record<string, Record<string, { gaveUpAt?: string }>>
      }
      snapshot.endedAt = gaveUpAt
      for (const bySubject of Object.values(snapshot.facts))
        if (bySubject['N3']) bySubject['N3'].gaveUpAt = gaveUpAt
      return snapshot as unknown as Snapshot
    },
  }
}
