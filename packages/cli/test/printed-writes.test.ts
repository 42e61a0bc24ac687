import { readFileSync, writeFileSync } from 'node:fs'
import { errorRecord, facts } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { cachedAt, type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { completeSteps, onSameCluster } from '../src/advice/same-cluster.ts'
import { temporaryFolder } from './folder.ts'
import { runInProcess } from './in-process.ts'
import { judge } from './judge.ts'

const nodes = ['N1', 'N2', 'N3']
const confirmed = (cluster: ClusterBuilder, earlier?: ClusterBuilder) => {
  const snapshot = earlier ? withEarlierSnapshot(cluster.build(), earlier.build()) : cluster.build()
  return { ...snapshot, rereads: [{ ...snapshot, dueAfterMs: 60_000 }] }
}
const stored = (key: string, version: number, cluster = clusterBuilder()) =>
  cluster.change(
    facts.stored,
    (value) => value && { ...value, version, bodyVersion: version, digest: `v${version}` },
    key,
  )
const writesIn = ({ findings }: Pick<Report, 'findings'>) =>
  findings
    .flatMap(({ actions }) => actions)
    .filter(({ command = '' }) => /metadata (put|patch)/.test(command))
/** The store has version 5. */
const cachedAhead = (version: number) =>
  nodes.reduce(
    (cluster, node) => cluster.change(facts.ident, cachedAt('bifrost_config', version), node),
    clusterBuilder(),
  )

/** A store with one key. Like the real one, it refuses another version and an empty document. */
const programs = {
  'restate-preflight': '[ -z "$UNREAD" ] && echo memory',
  restatectl: `read -r version value < store
    case "$* $IN_POD" in *' -s n1 ' | *' yes') ;; *) exit 2 ;; esac
    if [ "$1" = sql ]; then echo '[{"m":4}]'; exit; fi
    case "$8" in '[{'*) value=$8 ;; esac
    [ "$5 $6" = "--version $version" ] && [ "$version" != "$DOWN_AT" ] || exit 1
    if [ "$2" = put ]; then read -r value || exit 1; fi
    printf '%s\\n' "$((version + 1)) $value" > store
    [ "$version" != "$OTHER_WRITER_AFTER" ] || echo "$((version + 2)) other" > store`,
  kubectl: `[ "$2" = -i ] || exec < /dev/null
    while [ "$1" != -- ]; do shift; done
    shift; IN_POD=yes exec "$@"`,
}

describe.each([
  ['in a shell', { restatectl: { address: ['n1'] } }],
  ['through kubectl', { kubernetes: { namespace: 'shop', context: null, statefulSet: null } }],
])('a printed write %s', (_, to) => {
  const paste = async (report: Report, store: string, env = {}) => {
    await using folder = await temporaryFolder()
    for (const [name, text] of Object.entries(programs))
      writeFileSync(folder.file(name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
    writeFileSync(folder.file('store'), `${store}\n`)
    const lines = completeSteps(writesIn(report), { flags: {}, ...to }).map(({ command }) => command)
    const { failed } = await execa('sh', ['-c', lines.join('\n')], {
      cwd: folder.path,
      env: { ...env, PATH: `${folder.path}:${process.env['PATH']}` },
      reject: false,
    })
    return `${readFileSync(folder.file('store'), 'utf8').trim()}${failed ? ', failed' : ''}`
  }

  it.each([
    ['restores the value and the version of the nodes', 9, '5 old', {}, '9 memory'],
    ['does so for a single version', 6, '5 old', {}, '6 memory'],
    ['changes nothing after another write', 9, '6 other', {}, '6 other, failed'],
    ['changes nothing the second time', 9, '9 memory', {}, '9 memory, failed'],
    ['changes nothing if the nodes cannot be read', 9, '5 old', { UNREAD: '1' }, '5 old, failed'],
    ['stops at a write in between', 12, '5 old', { OTHER_WRITER_AFTER: '6' }, '8 other, failed'],
  ])('%s', async (__, cached, store, env, result) => {
    expect(await paste(await judge(confirmed(cachedAhead(cached))), store, env)).toBe(result)
  })

  it.for([
    [
      'lower',
      5,
      clusterBuilder().change(facts.epoch, (epoch) => epoch && { ...epoch, epoch: '1' }, '0'),
      [
        { path: '/epoch', value: 3 },
        { path: '/leader_metadata/node_id', value: [1, 1] },
      ],
    ],
    [
      'deleted',
      0,
      clusterBuilder().set(facts.epoch, null, '0'),
      [
        {
          path: '',
          value: { epoch: 3, current: { version: 5, replica_set: [1, 2], replication: '{node: 2}' } },
        },
      ],
    ],
  ] as const)(
    'repairs a %s epoch, with a version that replicas accept',
    async ([, version, cluster, patch]) => {
      const store = await paste(await judge(confirmed(cluster)), `${version} epoch`)
      // 3 leaders and 4 replica sets can have written 11 versions.
      expect(Number.parseInt(store)).toBeGreaterThan(11)
      expect(JSON.parse(store.slice(store.indexOf(' ')))).toMatchObject(patch)
    },
  )

  it.for([
    ['goes on after a new leader has written it', { OTHER_WRITER_AFTER: '3' }, /^[1-9]\d other$/],
    ['fails if the store stops accepting writes', { DOWN_AT: '3' }, /^3 .*, failed$/],
  ] as const)('the repair of an epoch %s', async ([, env, result]) => {
    const report = await judge(confirmed(clusterBuilder().set(facts.epoch, null, '0')))
    expect(await paste(report, '0 epoch', env)).toMatch(result)
  })

  it('raises the version of an epoch to the earlier one', async () => {
    const report = await judge(confirmed(stored('pp_epoch_0', 5), stored('pp_epoch_0', 8)))
    expect(await paste(report, '5 epoch')).toBe('8 epoch')
  })
})

it('prints one repair for a table that two checks could repair', async () => {
  const gap = stored('partition_table', 6)
    .change(facts.settings, (settings) => ({ ...settings, 'metadata-update-interval': '10s' }), 'N1')
    .change(facts.partitionTable, (table) => ({
      ...table,
      version: 6,
      partitions: table.partitions.map((one) => (one.id === 0 ? { ...one, end: '7' } : one)),
    }))
  expect(writesIn(await judge(confirmed(gap)))).toHaveLength(1)
  const withHistory = confirmed(gap, clusterBuilder())
  expect(writesIn(await judge(withHistory, { select: ['consistency/metadata-not-edited'] }))).toHaveLength(1)
  expect(writesIn(await judge(withHistory))).toHaveLength(1)
})

it('advises no restart anywhere under a ban, also for a node that hangs', async () => {
  const hung = () => clusterBuilder().down('N3', 'RP3001')
  const restarts = (report: Report) =>
    JSON.stringify(report).match(/"text":"[^"]*([Rr]estart (it|n3|the)|SIGKILL)/g)
  expect(restarts(await judge(confirmed(hung())))).not.toBeNull()
  const swapped = hung().change(facts.nodesConfiguration, (value) => ({
    ...value,
    nameLookup: { n1: 1, n2: 3, n3: 2 },
  }))
  const report = await judge(confirmed(swapped))
  expect(report.cluster.impact.warning).toBe('Do not restart any node (consistency/names-lead-to-nodes).')
  expect(restarts(report)).toBeNull()
})

it.each([
  ['of 0.1.6 for the lower version', 'version-fell:metadata-key=pp_epoch_0', 0],
  ['that the finding prints', 'went-back:metadata-key=pp_epoch_0#2026-01-01T12:00:00.000Z', 0],
  ['for another restore', 'went-back:metadata-key=pp_epoch_0#2025-12-31T12:00:00.000Z', 1],
])('judges a restore with a waiver %s', async (_, finding, exitCode) => {
  const started = nodes.reduce(
    (cluster, node) => cluster.change(facts.ident, (ident) => ({ ...ident, ageSeconds: 600 }), node),
    clusterBuilder(),
  )
  const waiver = {
    id: 'restore',
    fingerprint: `consistency/versions-never-fall:${finding}`,
    reason: 'known restore',
    created: '2026-01-01',
    expires: '2026-01-05',
  }
  const files = {
    from: confirmed(started, stored('pp_epoch_0', 8)),
    waivers: { version: 1, waivers: [waiver] },
  }
  expect((await runInProcess('check consistency', files)).exitCode).toBe(exitCode)
})

it('sends a write to a node that has answered, although an unread node has fewer findings', async () => {
  const report = await judge(confirmed(cachedAhead(9)))
  const error = errorRecord('RP2103', { message: 'no answer' })
  const unread = { id: 'N4', address: 'http://unread:5122', state: 'serving', error }
  const cluster = { ...report.cluster, nodes: [unread, ...report.cluster.nodes] }
  const completed = onSameCluster({ ...report, cluster }, {}, { addresses: [], addressMap: {}, tls: {} })
  expect(writesIn(completed)[0]?.command).toContain(`restatectl -s ${report.cluster.nodes[0]?.address} `)
})

it('prints no write before its finding is confirmed', async () => {
  const { report } = await runInProcess('check --confirm off', { from: cachedAhead(9).build() })
  expect(report.findings[0]).toMatchObject({ message: 'cache-ahead', confirmation: 'unconfirmed' })
  expect(writesIn(report)).toEqual([])
})
