import { facts } from '@restate-preflight/core'
import { releases } from '@restate-preflight/core/helpers'
import { delayedSends } from '@restate-preflight/core/host'
import { clusterBuilder, type ClusterBuilder, handler, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { answerFor } from '../../test/answers.ts'
import { withFeatures, withVersions } from '../../test/upgrades.ts'
import { findCrashingMigration } from './delayed-sends.ts'
import { withStoredCalls } from './with-stored-calls.ts'

const senders = [
  { sender: 'Cart', service: 'Mail', handler: 'remind', count: 12, newestSeconds: 3 },
  { sender: null, service: 'Report', handler: 'run', count: 1, newestSeconds: 7_200 },
]
const sending = (builder = withVersions('1.7.12')) => builder.set(delayedSends, senders)
const unread = () => withVersions('1.7.12').lose(delayedSends, undefined, 'RP4022')

const serving = (fields: Parameters<typeof service>[0]) =>
  withVersions('1.7.12').set(facts.services, [service(fields)])
const unretained = () => serving({ journalRetention: null })

const ask = (builder: ClusterBuilder, to: string, ...accepted: string[]) =>
  answerFor(builder, { step: 'upgrade', nodes: new Set([1]), to, accepted })

describe('delayed sends', () => {
  it.each(['1.8.0', '1.8.1', '1.8.1-hotfix.2', '1.8.2', '1.8.99'])('forbid the migration to %s', (to) => {
    const { answer, rule, because, nextSteps } = ask(sending(), to)
    expect([answer, rule]).toEqual(['no', 'delayed-sends'])
    expect(because).toMatch(
      /12 delayed sends from Cart to Mail\/remind .* 1 delayed send from clients of the ingress to Report\/run/,
    )
    expect(nextSteps.map(({ text }) => text).join()).toMatch(
      /keep these senders from .* add --accept delayed-sends$/,
    )
  })

  it('forbid a later node too, whose partitions have yet to migrate', () => {
    expect(ask(sending(withVersions('1.7.12', '1.8.2')), '1.8.2').answer).toBe('no')
  })

  it('leave the answer unknown if they cannot be read', () => {
    expect(ask(unread(), '1.8.2')).toMatchObject({
      answer: 'unknown',
      rule: 'sends-unread',
      consequences: ['delayed-sends'],
    })
  })

  // Restate deletes such a call when it ends (`compute_retention` in `crates/types/src/schema/invocation_target.rs`).
  it.each([
    ['no journal retention', { journalRetention: null }],
    ['its own retention of zero', { handlers: [handler({ journalRetention: '0s' })] }],
    ['a retention of minutes', { journalRetention: '5m' }],
    ['no workflow retention', { workflowRetention: '0s', handlers: [handler({ kind: 'workflow' })] }],
  ])('leave the answer unknown if a handler has %s', (_, fields) => {
    expect(ask(serving(fields), '1.8.2')).toMatchObject({
      answer: 'unknown',
      rule: 'sends-unread',
      because: expect.stringContaining('Cart/add'),
      consequences: ['delayed-sends'],
    })
  })

  it('leave the answer unknown if the retentions cannot be read', () => {
    const builder = withVersions('1.7.12').lose(facts.services, undefined, 'RP4022')
    expect(ask(builder, '1.8.2')).toMatchObject({ answer: 'unknown', rule: 'sends-unread' })
  })

  it.each([sending, unread, unretained])('can be accepted (%#)', (cluster) => {
    const { answer, notes } = ask(cluster(), '1.8.2', 'delayed-sends')
    expect([answer, notes[0]]).toEqual(['yes', expect.stringMatching(/^Accepted: a delayed send/)])
  })

  it.each([
    ['there are none', withVersions('1.7.12'), '1.8.2'],
    ['there were none within a retention of an hour', serving({ journalRetention: '1h' }), '1.8.2'],
    [
      'there were none to a workflow without journals',
      serving({ journalRetention: null, workflowRetention: '1d', handlers: [handler({ kind: 'workflow' })] }),
      '1.8.2',
    ],
    ['the upgrade migrates nothing', sending(), '1.7.14'],
    ['they leave no trace, and the upgrade migrates nothing', unretained(), '1.7.14'],
    ['the nodes already run 1.8', sending(withVersions('1.8.1')), '1.8.2'],
    ['the partitions have migrated on 1.7', sending(clusterBuilder({ version: '1.7.12' })), '1.8.2'],
  ])('are no obstacle if %s', (_, cluster, to) => {
    expect(ask(cluster, to).answer).toBe('yes')
  })

  // `is_vqueues_enabled` in `crates/worker-api/src/processor/features.rs` holds for this feature too, so a delayed send gets no timer.
  it.each([
    ['all partitions', () => true, 'yes'],
    ['only one partition', (id: number) => id === 0, 'no'],
  ])('are judged by whether the open calls have migrated: %s', (_, hasMigrated, answer) => {
    const cluster = withFeatures(sending(), (id) => (hasMigrated(id) ? ['vqueues_skip_completed'] : []))
    expect(ask(cluster, '1.8.2').answer).toBe(answer)
  })

  it('are no obstacle on the way to a release with the fix', () => {
    const fixed = { version: '1.8.99', source: '', fixesDelayedSends: true } as const
    expect([releases, [...releases, fixed]].map((rows) => findCrashingMigration(rows)?.feature)).toEqual([
      'vqueues',
      undefined,
    ])
  })

  it.each([
    ['once for several reads', withVersions('1.7.12'), [], 1],
    ['again after a failure', unread(), [], 3],
    ['not at all if they are accepted', withVersions('1.7.12'), ['delayed-sends'], 0],
    ['not at all without an Admin API', withVersions('1.7.12').lose(facts.adminApi), [], 0],
  ])('are read %s', async (_, cluster, accepted, expected) => {
    let scans = 0
    const collect = async ({ needs }: { readonly needs: ReadonlySet<string> }) => {
      scans += Number(needs.has(delayedSends.id))
      return cluster.build()
    }
    const source = withStoredCalls({ live: true, collect }, { step: 'stop', to: '1.8.2', accepted })
    for (let read = 0; read < 3; read++)
      await source.collect({ needs: new Set(), signal: new AbortController().signal })
    expect(scans).toBe(expected)
  })
})
