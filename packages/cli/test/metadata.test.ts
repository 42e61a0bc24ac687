import { fileURLToPath } from 'node:url'
import { errorRecord } from '@restate-preflight/core'
import type { MetadataContent } from '@restate-preflight/core/host'
import {
  compareVersions,
  type MetadataGetReport,
  type MetadataVersionsReport,
} from '@restate-preflight/engine'
import { openCluster, parseAddresses } from '@restate-preflight/cluster'
import { simulate } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import type { PlaceContents } from '../src/commands/metadata/contents.ts'
import { diffExitCode, diffReport } from '../src/commands/metadata/diff.ts'
import { dumpLines } from '../src/commands/metadata/dump.ts'
import { getExitCode } from '../src/commands/metadata/get.ts'
import { parseOperand, readOperand } from '../src/commands/metadata/operands.ts'
import { versionsReport } from '../src/commands/metadata/versions.ts'
import { differenceChanges } from '../src/commands/metadata/watch-difference.ts'
import { versionChanges } from '../src/commands/metadata/watch-versions.ts'
import {
  contentChanges,
  watch,
  watchedContents,
  watchLine,
  type WatchedChange,
} from '../src/commands/metadata/watch.ts'

const content = (version: number, value: string): MetadataContent => ({
  version,
  bodyVersion: version,
  bytes: 10,
  codec: 2,
  codecName: 'flexbuffers',
  modifiedAt: null,
  unknownFields: [],
  digest: null,
  failure: null,
  object: { kind: 'plain', value: { version, value } },
})
const silent = errorRecord('RP2101')
const place = (
  contents: Readonly<Record<string, MetadataContent | null>>,
  unread: readonly string[] = [],
): PlaceContents => ({
  contents: new Map(Object.entries(contents)),
  unread: new Map(unread.map((key) => [key, silent])),
})
const texts = (changes: readonly WatchedChange[]) => changes.map(({ text }) => text)

describe('a hex dump', () => {
  it('marks the parts of a value, with sixteen bytes per line', () => {
    const bytes = Uint8Array.from([2, 18, 0, 0, 0, ...Buffer.from('sixteen bytes ab'), 0, 0xff])
    expect(dumpLines(bytes)).toEqual([
      '-- codec 2 (flexbuffers), 1 byte from 0',
      '00000000  02                                               .',
      '-- length 18, 4 bytes from 1',
      '00000001  12 00 00 00                                      ....',
      '-- body, 18 bytes from 5',
      '00000005  73 69 78 74 65 65 6e 20 62 79 74 65 73 20 61 62  sixteen bytes ab',
      '00000015  00 ff                                            ..',
    ])
  })

  it('ends at the given size, and shows how much is left', () => {
    expect(dumpLines(Uint8Array.from([9, 1, 2, 3]), 2)).toEqual([
      '-- codec 9 (unknown), 1 byte from 0',
      '00000000  09                                               .',
      '-- body, 3 bytes from 1',
      '00000001  01                                               .',
      '-- 2 more bytes',
    ])
  })
})

describe('watching', () => {
  it('reports only changes, and ends with its signal', async () => {
    const ending = new AbortController()
    const seen = [1, 1, 2, 2, 3]
    const told: string[] = []
    let reads = 0
    await watch<number>({
      read: async () => {
        if (reads === seen.length) ending.abort('deadline')
        return seen[reads++] ?? 99
      },
      changes: (before, after) => (before === after ? [] : [{ text: `${before} → ${after}`, data: {} }]),
      begin: (first) => told.push(`from ${first}`),
      onChange: ({ text }) => told.push(text),
      intervalMs: 1,
      signal: ending.signal,
    })
    expect(told).toEqual(['from 1', '1 → 2', '2 → 3'])
  })

  it('compares a value that was temporarily unavailable with the last known one', () => {
    const first = watchedContents(undefined, place({ a: content(1, 'x'), b: null }))
    const lost = watchedContents(first, place({ b: null }, ['a']))
    const again = watchedContents(lost, place({ a: content(3, 'y'), b: content(1, 'z') }))
    const changes = contentChanges(() => true)
    expect(texts(changes(first, lost))).toEqual(['a: can no longer be read (RP2101 connection refused)'])
    expect(texts(changes(lost, lost))).toEqual([])
    expect(texts(changes(lost, again))).toEqual([
      'a: can be read again',
      'a: version 1 → 3',
      'a: $.value "x" → "y"',
      'b: key added: version 1, 10 bytes',
    ])
  })

  it('names the key of a nested change', () => {
    const change = {
      text: 'nodes_config: N3: storage state read-write → data-loss',
      data: { key: 'nodes_config' },
    }
    expect(watchLine('2026-11-24T14:03:21.123Z', change, false)).toBe(`14:03:21.123  ${change.text}\n`)
    expect(JSON.parse(watchLine('2026-11-24T14:03:21.123Z', change, true))).toEqual({
      at: '2026-11-24T14:03:21.123Z',
      text: change.text,
      key: 'nodes_config',
    })
  })

  it('reports which versions changed, and where', () => {
    const report = (cached: number, leader: string): MetadataVersionsReport => ({
      schemaVersion: '2.0.0',
      takenAt: '2026-11-24T14:03:21.123Z',
      nodes: [],
      keys: [
        compareVersions({
          key: 'nodes_config',
          cached: { N1: { status: 'read', version: cached }, N2: { status: 'read', version: 3 } },
          through: { N1: { status: 'read', version: 3 }, N2: { status: 'unread', error: silent } },
        }),
      ],
      members: [
        {
          node: 'N1',
          status: 'member',
          leader,
          term: '2',
          applied: String(cached),
          committed: '9',
          snapshotIndex: null,
          error: null,
        },
      ],
      error: null,
      rpcs: 0,
    })
    expect(texts(versionChanges(report(2, 'N1'), report(3, 'N2')))).toEqual([
      'nodes_config: cached on N1 2 behind → 3',
      'N1: metadata server member, leader N1, term 2 → member, leader N2, term 2',
    ])
    expect(versionChanges(report(3, 'N1'), report(3, 'N1'))).toEqual([])
  })
})

describe('a comparison', () => {
  const named = (name: string, contents: PlaceContents) => ({ name, ...contents })
  const store = named('the store', place({ a: content(2, 'x'), b: content(1, 'y'), schema_registry: null }))

  it('omits keys that one side does not have, and an empty cache of an absent key', () => {
    const cache = named('a cache', place({ a: content(1, 'w'), schema_registry: content(0, '') }))
    const report = diffReport(store, cache, null)
    expect(report.keys).toEqual(['a'])
    expect(report.changes.map(({ what, before, after }) => [what, before, after])).toEqual([
      ['version', '2', '1'],
      ['$.value', '"x"', '"w"'],
    ])
    expect(diffExitCode(report)).toBe(1)
  })

  it('reports new and resolved differences while watching', () => {
    const behind = diffReport(store, named('a cache', place({ a: content(1, 'x') })), null)
    const even = diffReport(store, named('a cache', place({ a: content(2, 'x') })), null)
    expect(texts(differenceChanges(behind, even))).toEqual(['no longer  a: version 2 → 1'])
    expect(texts(differenceChanges(even, behind))).toEqual(['differs  a: version 2 → 1'])
  })

  it.each([
    ['nothing differs', place({ a: content(2, 'x') }), 0],
    ['something could not be read', place({ a: content(2, 'x') }, ['b']), 3],
    ['there was nothing to compare', place({}), 3],
    ['something differs, even if something else could not be read', place({ a: content(3, 'x') }, ['b']), 1],
  ])('has an exit code if %s', (_, contents, exitCode) => {
    expect(diffExitCode(diffReport(store, named('a cache', contents), null))).toBe(exitCode)
  })

  it('accepts the store, an existing file, or a node', () => {
    const file = fileURLToPath(new URL('recorded/healthy.json', import.meta.url))
    const addresses = ['http://10.0.0.1:5122', '10.0.0.1:5122/', 'unix:/run/restate.sock']
    expect(['store', file, 'N3', ...addresses].map(parseOperand)).toEqual([
      { kind: 'store' },
      { kind: 'file', path: file },
      { kind: 'cache', node: 'N3' },
      ...addresses.map((node) => ({ kind: 'cache', node })),
    ])
  })

  it.each(['missing.json', 'missing.JSON.gz', './missing'])(
    'reports %s as a missing file without asking the cluster',
    (word) => {
      expect(() => parseOperand(word)).toThrow(
        expect.objectContaining({
          code: 'RP1201',
          message: `There is no snapshot file "${word}".`,
        }),
      )
    },
  )

  it('reports any other unknown word as neither a file nor a node', async () => {
    await using cluster = await simulate({ nodes: 1 })
    await using access = openCluster({ addresses: parseAddresses(cluster.addresses.join(',')) })
    const told = async () => {
      const reader = await access.discover({ signal: AbortSignal.timeout(20_000) })
      return readOperand(parseOperand('missing'), reader, [], true)
    }
    await expect(told()).rejects.toThrow(
      'there is no such file, and "missing" is not a node of the cluster; its nodes are n1 (N1)',
    )
    await cluster.kill('n1')
    const { contents, unread } = await told()
    expect([contents.size, [...new Set([...unread.values()].map(({ code }) => code))]]).toEqual([
      0,
      [expect.stringMatching(/^RP21/)],
    ])
  })

  it('lists what a saved snapshot could not read', async () => {
    const file = parseOperand(fileURLToPath(new URL('recorded/quorum-lost.json', import.meta.url)))
    const { unread } = await readOperand(file, null, [], true)
    expect([...unread.keys()]).toContain('pp_epoch_0')
  })

  it('is limited to the given keys, in a saved snapshot too', async () => {
    const file = parseOperand(fileURLToPath(new URL('recorded/healthy.json', import.meta.url)))
    const keysIn = async (...keys: readonly string[]) => [
      ...(await readOperand(file, null, keys, true)).contents.keys(),
    ]
    expect(await keysIn()).toEqual(expect.arrayContaining(['nodes_config', 'partition_table', 'pp_epoch_0']))
    expect(await keysIn('partition_table', 'nothing_here')).toEqual(['partition_table'])
  })
})

describe('versions of a cluster without its metadata leader', () => {
  it('contain what another node reports about the store, and no caches that do not exist', async () => {
    await using cluster = await simulate({ partitions: 1 })
    const [leader, other] = cluster.nodes
    await cluster.kill(leader?.name ?? '')
    await using access = openCluster({ addresses: parseAddresses(other?.address ?? '') })
    const reader = await access.discover({ signal: AbortSignal.timeout(20_000) })
    const { error, keys } = await versionsReport(reader, ['nodes_config', 'rule_book'], '')
    expect(error?.code).toMatch(/^RP40/)
    expect(keys.map(({ key, cached }) => [key, cached['N1']?.error?.code])).toEqual([
      ['nodes_config', 'RP2101'],
      ['rule_book', undefined],
    ])
  })
})

describe('versions of a cluster with a node that hangs', () => {
  it('contain the caches of the other nodes, even if waiting for it takes all the time', async () => {
    await using cluster = await simulate({ partitions: 1 })
    const [hung, other] = cluster.nodes
    await cluster.hang(hung?.name ?? '')
    await using access = openCluster({ addresses: parseAddresses(other?.address ?? '') })
    const signal = AbortSignal.timeout(1_000)
    const { keys, nodes } = await versionsReport(await access.discover({ signal }), ['nodes_config'], '')
    expect(signal.aborted).toBe(true)
    expect(
      nodes.map(({ key }) => [key, keys[0]?.cached[key]?.error?.code, keys[0]?.cached[key]?.version]),
    ).toEqual([
      ['N1', 'RP6001', null],
      ['N2', undefined, expect.any(Number)],
      ['N3', undefined, expect.any(Number)],
    ])
  })
})

describe('a read at the leader through another member', () => {
  it('ends with an error that names the leader', async () => {
    await using cluster = await simulate({ partitions: 1 })
    await using access = openCluster({ addresses: parseAddresses(cluster.addresses.join(',')) })
    const reader = await access.discover({ signal: AbortSignal.timeout(20_000) })
    const leader = (await reader.read({ key: 'nodes_config', at: 'leader', node: null })).reading.node
    const follower = reader.nodes.find(({ key }) => key !== leader?.key)
    const read = await reader.read({ key: 'nodes_config', at: 'leader', node: follower?.key ?? '' })
    expect(read).toMatchObject({
      status: 'unread',
      error: {
        code: 'RP4002',
        message: `${follower?.address} is not the metadata leader; the leader is ${leader?.key} at ${leader?.address}`,
      },
    })
  })
})

describe('the exit code of a read', () => {
  const report = (error: MetadataGetReport['error']) => ({ error }) as MetadataGetReport
  it.each([
    [null, 0],
    ['RP4015', 1],
    ['RP5001', 1],
    ['RP4001', 3],
    ['RP2101', 3],
    ['RP6001', 3],
  ] as const)('with %s is %i', (code, exitCode) => {
    expect(getExitCode(report(code === null ? null : errorRecord(code)))).toBe(exitCode)
  })
})

it.for([
  ['the same version', {}, []],
  ['a newer version', { version: 4, bodyVersion: 4 }, ['version', 'codec', 'size']],
  ['damage', { failure: { offset: 1, path: '$', reason: 'cut off' } }, ['codec', 'body', 'size']],
] as const)('compares a registry with a compressed copy that has %s', ([, own, expected]) => {
  const copy = { ...content(3, 'x'), codec: 8, bytes: 7, object: null, ...own }
  const { changes, compressed } = diffReport(
    { name: 'N1', ...place({ schema_registry: content(3, 'x') }) },
    { name: 'N2', ...place({ schema_registry: copy }) },
    null,
  )
  expect(changes.map(({ what }) => what)).toEqual(expected)
  expect(compressed).toMatchObject([{ before: { codec: 2, bytes: 10 }, after: { codec: 8, bytes: 7 } }])
})
