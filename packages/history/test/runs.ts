import { randomUUID } from 'node:crypto'
import { defineCheck, facts, type Check } from '@restate-preflight/core'
import { recordedSource, type Report, runChecks, type RunResult } from '@restate-preflight/engine'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { type History, type MetricId, type Sample, samplesOf } from '../src/index.ts'

/** Reports each node that does not answer. */
const alive: Check = defineCheck({
  id: 'test/alive',
  should: 'every node answers',
  severity: 'high',
  per: 'node',
  facts: { ident: facts.ident },
  absence: { judged: ['ident'] },
  messages: { silent: { summary: '{node} does not answer' } },
  run({ look, target, report }) {
    if (look('ident').status === 'unavailable') report('silent', { node: target.id })
  },
})

const start = Date.parse('2026-01-05T12:00:00Z')

/** The given minute of the tests, in milliseconds since the epoch. */
export const minute = (count: number): number => start + count * 60_000

/** The result of a run that ended at the given minute. */
export const runAt = async (
  minutes: number,
  {
    cluster = clusterBuilder(),
    name = 'shop',
    checks = [alive],
  }: { cluster?: Pick<ClusterBuilder, 'build'>; name?: string | null; checks?: readonly Check[] } = {},
): Promise<RunResult> => {
  const snapshot = cluster.build()
  const at = new Date(minute(minutes)).toISOString()
  const { report, recording } = await runChecks({
    source: recordedSource({ ...snapshot, takenAt: at, endedAt: at }),
    plan: { planned: checks.map((check) => ({ check, required: false, options: {} })), left: [] },
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm: 'off',
    tool: { name: 'test', version: '0.0.0', plugins: [] },
    profile: 'default',
    cluster: name,
    runId: randomUUID(),
    signal: new AbortController().signal,
  })
  return { report, recording }
}

/** The ID of the cluster that `runAt` checks by default. */
export const shopIn = async (history: History): Promise<number> => {
  const cluster = await history.find({ name: 'shop', fingerprint: null, address: null })
  if (cluster === undefined) throw new Error('the cluster shop was not recorded')
  return cluster.id
}

/** The recorded values of one number. */
export const readSeries = async (
  history: History,
  cluster: number,
  { metric, subject, from }: { metric: MetricId; subject: string | null; from: number },
): Promise<readonly Sample[]> =>
  samplesOf(await history.numbers(cluster, { metrics: [metric], from }), metric, subject)

export const readExport = (history: History, cluster: number) =>
  Array.fromAsync(
    history.export(cluster),
    (line) =>
      JSON.parse(line.toString()) as { id: string; numbers: Record<string, number>; report: Report | null },
  )
