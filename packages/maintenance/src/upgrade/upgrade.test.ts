import { facts } from '@restate-preflight/core'
import { storedCalls } from '@restate-preflight/core/host'
import type { NodeSettings } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder, deployment } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { answerFor, applyRule } from '../../test/answers.ts'
import { changeNodes } from '../../test/changes.ts'
import { beforeUpgrade, withVersions } from '../../test/upgrades.ts'
import type { Question } from '../question/question.ts'
import { stillNeedsRestart } from './path.ts'
import { withStoredCalls } from './with-stored-calls.ts'

const ask = (builder: ClusterBuilder, to: string | undefined, more: Partial<Question> = {}) =>
  answerFor(builder, { step: 'upgrade', nodes: new Set([1]), to, ...more })

const notesOf = (...args: Parameters<typeof ask>): string => ask(...args).notes.join('\n')
const commandsOf = (...args: Parameters<typeof ask>) => ask(...args).nextSteps.map(({ command }) => command)

const all = 'n1 (N1), n2 (N2) and n3 (N3)'
const calls = (protocol: number, count = 1, deployment = 'dp_1') => ({
  protocol,
  deployment,
  count,
  example: 'inv_1',
})

describe('the way to a version', () => {
  it.each([
    [['1.7.2'], '1.8.1', `${all} run 1.7.2, and Restate 1.8.1 needs 1.7.3 or later on all nodes`, '1.7.12'],
    [
      ['1.7.12', '1.7.2'],
      '1.8.0',
      'n2 (N2) runs 1.7.2, and Restate 1.8.0 needs 1.7.3 or later on all nodes',
      '1.7.12',
    ],
    [['1.6.2'], '1.8.1', `${all} run 1.6.2, and Restate cannot skip a minor version`, '1.7.12'],
    [['1.7.2'], '1.9.0', `${all} run 1.7.2, and Restate cannot skip a minor version`, '1.7.12'],
    [['1.7.3'], '1.9.0', `${all} run 1.7.3, and Restate cannot skip a minor version`, '1.8.1'],
    [['1.8.1'], '1.10.0', `${all} run 1.8.1, and Restate cannot skip a minor version`, '1.9.0'],
  ])('from %j to %s leads through another one', (versions, to, reason, next) => {
    expect(ask(withVersions(...versions), to)).toMatchObject({
      answer: 'no',
      because: `${reason}. Upgrade to ${next} first`,
      blockers: [{ subsystem: 'versions' }],
      nextSteps: [{ command: `restate-preflight plan upgrade --to ${next}` }],
    })
  })

  it.each([
    ['1.6.2', '1.7.12'],
    ['1.7.2', '1.7.12'],
    ['1.7.3', '1.8.1'],
    ['1.8.0', '1.8.1'],
    ['1.8.1', '1.8.1-hotfix.2'],
    ['1.8.1-hotfix.2', '1.8.1-hotfix.10'],
    ['1.8.1-hotfix.2', '1.8.2'],
  ])('from %s to %s is free', (from, to) => {
    expect(ask(withVersions(from), to).answer).toBe('yes')
  })

  it.each([
    ['1.6.2', 'unknown'],
    ['1.7.12', 'no'],
  ])('from a version before 1.6 to %s is %s, and no plan is advised', (to, answer) => {
    expect(ask(withVersions(null), to).answer).toBe(answer)
    expect(commandsOf(withVersions(null), to)).toEqual([undefined])
  })

  it('does not lead back', () => {
    expect(ask(withVersions('1.7.12', '1.8.1'), '1.7.13').because).toBe(
      'n2 (N2) already runs 1.8.1, which is newer than 1.7.13',
    )
  })

  it.each([
    ['1.8.1-hotfix.2', '1.8.1'],
    ['1.8.1-hotfix.10', '1.8.1-hotfix.2'],
    ['1.8.1-hotfix.2', '1.8.1-rc.1'],
  ])('does not lead from %s to %s, however long one waits', (from, to) => {
    expect(ask(withVersions(from), to)).toMatchObject({ answer: 'no', isFinal: true })
  })

  it('is complete on a node with a hotfix of the version, unless that hotfix is wanted', () => {
    const versions = ['1.7.3+hotfix.1', '1.7.4-rc.1', '1.7.4', '1.7.4+hotfix.1']
    expect(versions.filter((version) => stillNeedsRestart('1.7.4', version))).toEqual(versions.slice(0, 2))
    expect(versions.filter((version) => stillNeedsRestart('1.7.4+hotfix.1', version))).toEqual(
      versions.slice(0, 3),
    )
  })

  it('stays open for the nodes that a forbidden upgrade has left behind', () => {
    const begun = withVersions('1.7.2', '1.7.2', '1.8.1')
    expect(commandsOf(begun, '1.8.1')).toEqual(['restate-preflight plan upgrade --to 1.7.12'])
    expect(ask(begun, '1.7.12').answer).toBe('yes')
    expect(ask(begun, '1.7.12', { nodes: new Set([3]) }).answer).toBe('no')
    expect(['1.7.2', '1.7.12', '1.8.1'].filter((version) => stillNeedsRestart('1.7.12', version))).toEqual([
      '1.7.2',
    ])
  })

  it.each([
    ['1.6.2', '1.7.12', /do not go back to 1\.6/],
    ['1.7.12', '1.8.1', /To go back, use 1\.7\.3 or later with experimental-enable-vqueues/],
  ])('from %s to %s names the way back', (from, to, note) => {
    expect(notesOf(withVersions(from), to)).toMatch(note)
  })

  it.each([
    ['1.8.1', '1.9.0', '1.8.2'],
    ['1.8.1', '1.8.3', '1.8.2'],
    ['1.7.12', '1.7.15', '1.7.14'],
  ])('from %s to %s is not in the table', (from, to, known) => {
    const { answer, because, notes } = ask(withVersions(from), to)
    expect([answer, because]).toEqual(['yes', expect.stringContaining(`but ${to} was not judged`)])
    expect(notes[0]).toContain(`knows Restate up to ${known}. It could not judge`)
    expect(notes.join()).not.toContain('about 5 s')
  })

  it('is not judged without a version', () => {
    expect(notesOf(withVersions('1.7.2'), undefined)).toContain('Name it with --to')
  })
})

describe('open calls with an old service protocol', () => {
  it('forbid the upgrade, and are named', () => {
    const builder = beforeUpgrade({ started: [calls(3), calls(6, 9, 'dp_2')] })
    expect(ask(builder, '1.8.1')).toMatchObject({
      answer: 'no',
      because:
        'Restate 1.8.1 would end 1 open call with service protocol 3 or older (RT0020): inv_1 on deployment dp_1',
      nextSteps: [
        { command: 'restate-preflight calls --max-protocol 3 --ids' },
        { command: 'restate -y invocations cancel inv_1' },
      ],
    })
    expect(ask(builder, '1.7.13').answer).toBe('yes')
    expect(ask(beforeUpgrade({ started: [calls(4)] }), '1.8.1').answer).toBe('yes')
  })

  it('are cancelled without the other calls of their deployment', () => {
    expect(commandsOf(beforeUpgrade({ started: [calls(2, 5), calls(4)] }), '1.8.1')[1]).toMatch(
      /^restate-preflight calls --max-protocol 3 --ids \| .* cancel$/,
    )
  })

  it('leave the answer unknown if neither they nor the deployments can be read', () => {
    const closed = withVersions('1.7.12').lose(facts.deployments)
    expect(ask(closed, '1.8.1').answer).toBe('unknown')
    expect(ask(closed, '1.7.13').answer).toBe('yes')
  })
})

describe('the migration', () => {
  it('is named with its calls and an estimate, instead of the usual 5 s', () => {
    const { answer, because, notes } = ask(beforeUpgrade({ largest: 4_000_000 }), '1.8.1')
    expect([answer, because]).toEqual([
      'yes',
      'n2 (N2) and n3 (N3) take over, and partitions may pause to migrate their calls',
    ])
    expect(notes[0]).toContain(
      '8,000,000 calls, at most 4,000,000 in one partition. The longest pause is about 2 min',
    )
    expect(notes.join()).not.toMatch(/about 5 s|To shorten/)
  })

  it('of a few calls does not change the 5 s', () => {
    expect(notesOf(beforeUpgrade({ largest: 500 }), '1.8.1')).toMatch(/under 1 s.*about 5 s/s)
  })

  it('of very many calls can be split', () => {
    expect(notesOf(beforeUpgrade({ largest: 11_000_000 }), '1.8.1')).toContain('To shorten the pause')
  })

  // `version_barrier.rs` of v1.7.14 keeps the timers of its batch, like that of v1.8.1 (Restate's commit 4db7345de).
  it('is only split with the advice to stop delayed sends, because the first step can crash too', () => {
    const { nextSteps } = ask(beforeUpgrade({ largest: 4_000_000 }), '1.8.1', { downtimeMs: 1_000 })
    expect(nextSteps.at(-1)?.text).toMatch(/^To shorten the pause.*Stop all delayed sends/)
  })

  it('has no estimate if the calls were not counted', () => {
    const notes = notesOf(withVersions('1.7.12'), '1.8.1')
    expect(notes).toContain('The calls could not be counted: the snapshot does not contain them.')
    expect(notes).not.toContain('about 5 s')
  })

  it('also concerns a stop while a node with the new version can take over', () => {
    const stop = { step: 'stop' } as const
    expect(notesOf(withVersions('1.7.12', '1.8.1'), undefined, stop)).toContain(
      'only serves after the migration',
    )
    expect(notesOf(withVersions('1.7.12'), undefined, stop)).toContain('about 5 s')
  })

  it('must fit into the accepted pause, and is named for a single node', () => {
    const single = clusterBuilder({ nodes: 1, version: '1.7.12' }).set(storedCalls, {
      started: [],
      unmigrated: { total: 6_000_000, largest: 6_000_000 },
    })
    expect(commandsOf(single, '1.8.1', { downtimeMs: 120_000 })[0]).toContain('--downtime 6m')
    expect(notesOf(single, '1.8.1', { downtimeMs: 360_000 })).toContain('about 3 min')
  })
})

describe('settings', () => {
  const limit = 'worker.invoker.concurrent-invocations-limit'
  const defaults = { [limit]: '1000', 'tracing-filter': 'info', 'tracing-json-path': null }
  const setting = (own: NodeSettings): string =>
    notesOf(
      ['N1', 'N2', 'N3'].reduce(
        (builder, node) => builder.set(facts.settings, { ...defaults, ...(node === 'N2' ? own : {}) }, node),
        beforeUpgrade(),
      ),
      '1.8.1',
    )

  it('that change their meaning are listed with the new value', () => {
    expect(setting({ [limit]: '50' })).toMatch(
      /is 50 on n2 \(N2\)\..* set it to 100 \(50 × 2 partitions per node\)/,
    )
  })

  it('that lose their effect are listed only if they are set', () => {
    expect(setting({})).not.toContain('ignores')
    expect(setting({ 'tracing-filter': 'debug', 'experimental-enable-vqueues': 'true' })).toContain(
      'ignores these settings of this cluster: tracing-filter and experimental-enable-vqueues.',
    )
  })

  it('are all listed for nodes that do not report them', () => {
    expect(notesOf(withVersions('1.6.2').lose(facts.settings, 'N1'), '1.7.12')).toMatch(
      /settings of n1 \(N1\) could not be read.* rocksdb-bg-threads \(use rocksdb-low-priority-threads\)/,
    )
  })
})

describe('the calls are counted', () => {
  /** How many of three reads have counted them. */
  const scans = async (builder: ClusterBuilder, step: Question['step'], to: string): Promise<number> => {
    let count = 0
    const collect = async ({ needs }: { readonly needs: ReadonlySet<string> }) => {
      count += Number(needs.has(storedCalls.id))
      return builder.build()
    }
    const source = withStoredCalls({ live: true, collect }, { step, to })
    for (let read = 0; read < 3; read++)
      await source.collect({ needs: new Set(), signal: new AbortController().signal })
    return count
  }

  it('once for an estimate', async () => {
    expect(await scans(beforeUpgrade(), 'upgrade', '1.8.1')).toBe(1)
  })

  it('again while some are in the way', async () => {
    expect(await scans(beforeUpgrade({ started: [calls(3)] }), 'upgrade', '1.8.1')).toBe(3)
  })

  it('not on a version without virtual queues', async () => {
    const old = withVersions('1.6.2').change(facts.adminApi, (api) => ({ ...api, version: '1.6.2' }))
    expect(await scans(old, 'upgrade', '1.8.1')).toBe(0)
  })

  it('neither for a patch release, nor for the guard without an old deployment', async () => {
    expect(await scans(beforeUpgrade(), 'upgrade', '1.7.13')).toBe(0)
    expect(await scans(beforeUpgrade(), 'stop', '1.8.1')).toBe(0)
  })
})

it.for([
  [[], true],
  [[0, 1], true],
  [[0, 1, 2, 3], false],
] as const)('warns of a migration unless all partitions have it behind them: %j', ([migrated, isWarned]) => {
  const cluster = withVersions('1.7.12').change(
    facts.clusterState,
    (view) => ({
      ...view,
      nodes: view.nodes.map((node) => {
        if (node.state === 'dead') return node
        const partitions = node.partitions.map((own) => ({
          ...own,
          enabledFeatures: migrated.some((id) => id === own.partitionId) ? ['vqueues'] : [],
        }))
        return { ...node, partitions }
      }),
    }),
    'N1',
  )
  expect(notesOf(cluster, '1.8.1').includes('until it has migrated')).toBe(isWarned)
})

it('names a node whose settings lack one that changes', () => {
  const complete: NodeSettings = { 'worker.invoker.concurrent-invocations-limit': '1000' }
  const cluster = beforeUpgrade()
    .set(facts.settings, complete, 'N1')
    .set(facts.settings, {}, 'N2')
    .set(facts.settings, complete, 'N3')
  expect(notesOf(cluster, '1.8.1')).toContain('The settings of n2 (N2) could not be read')
})

it('bases the notes about a limit on the workers alone', () => {
  const cluster = changeNodes(beforeUpgrade(), { 2: { roles: ['log-server'] } })
  for (const node of ['N1', 'N2', 'N3'])
    cluster.set(facts.settings, { 'worker.invoker.concurrent-invocations-limit': '50' }, node)
  expect(notesOf(cluster, '1.8.1', { nodes: new Set([2]) })).toMatch(
    /is 50 on n1 \(N1\) and n3 \(N3\)\. .* set it to 100 \(50 × 2 partitions per node\)/,
  )
})

it('lets a node restart although its version is too old to judge an upgrade', () => {
  expect(ask(withVersions(null), undefined, { step: 'restart' }).answer).toBe('yes')
})

it('only doubts a deployment with an old protocol until its calls are counted', () => {
  const deployments = [deployment({ minProtocol: 1 })]
  const question = { step: 'upgrade', nodes: new Set([1]), to: '1.8.1' } as const
  const judge = (builder: ClusterBuilder) =>
    applyRule('calls-unread', builder.set(facts.deployments, deployments), question)
  expect([judge(withVersions('1.7.12'))?.answer, judge(beforeUpgrade())]).toEqual(['unknown', null])
})
