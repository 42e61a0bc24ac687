import { randomUUID } from 'node:crypto'
import { defineCheck, facts, type Check } from '@restate-preflight/core'
import {
  comparedWith,
  recordedSource,
  type Report,
  type RunInput,
  runChecks,
  type Waiver,
} from '@restate-preflight/engine'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'

/** Reports each node that does not answer. */
export const alive: Check = defineCheck({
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

/** Reports a change since an earlier snapshot. Omitted if there is none. */
const unchanged: Check = defineCheck({
  id: 'test/unchanged',
  should: 'the cluster is in the same state as before',
  severity: 'high',
  phase: 'compared',
  facts: { earlier: facts.earlierSnapshot },
  messages: { changed: { summary: 'The cluster was {before}' } },
  run({ facts, lifecycle, report }) {
    const { state } = facts.earlier
    if (state !== lifecycle.state) report('changed', { before: state })
  },
})

/** The report of a check that ended now, compared with an earlier cluster if there is one. */
export const reportOf = async (
  name: string,
  cluster: ClusterBuilder = clusterBuilder(),
  earlier?: ClusterBuilder,
  changed: Partial<RunInput> = {},
): Promise<Report> => {
  const source = recordedSource({ ...cluster.build(), endedAt: new Date().toISOString() })
  const { report } = await runChecks({
    source:
      earlier === undefined
        ? source
        : comparedWith(source, { ...earlier.build(), takenAt: '2025-12-31T12:00:00.000Z' }),
    plan: {
      planned: [alive, unchanged].map((check) => ({ check, required: false, options: {} })),
      left: [],
    },
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm: 'off',
    tool: { name: 'test', version: '0.0.0', plugins: [] },
    profile: 'default',
    cluster: name,
    runId: randomUUID(),
    signal: new AbortController().signal,
    ...changed,
  })
  return report
}

/** A cluster in which n3 does not answer. */
export const failing = (): ClusterBuilder => clusterBuilder().down('N3')

/** A waiver for a node that does not answer. */
export const waiverOf = (node: string): Waiver => ({
  id: 'repair',
  check: 'test/alive',
  message: null,
  key: null,
  targets: [{ kind: 'node', id: node }],
  reason: 'its disk is replaced',
  owner: 'ops',
  ticket: null,
  createdAt: null,
  expiresAt: '2999-01-01T00:00:00.000Z',
  maxMagnitude: null,
  severity: null,
  cluster: null,
})
