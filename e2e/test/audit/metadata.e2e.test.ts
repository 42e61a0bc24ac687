// @module-tag clusters
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, rm } from 'node:fs/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { within } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import {
  binary,
  check,
  findingOf,
  fixture,
  isRecording,
  preflight,
  type Outcome,
} from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** The asserted fields of the reports. This is a black-box test, so it does not use the types of the tool. */
interface Got {
  readonly reading: {
    readonly at: string
    readonly node: { readonly key: string; readonly name: string | null } | null
  }
  readonly summary: { readonly version: number; readonly bodyVersion: number; readonly bytes: number } | null
  readonly value: unknown
  readonly error: { readonly code: string } | null
}
interface Listed {
  readonly keys: readonly {
    readonly reading: { readonly key: string }
    readonly summary: {
      readonly version: number
      readonly codecName: string
      readonly failure: unknown
    } | null
  }[]
}
interface Versions {
  readonly nodes: readonly { readonly key: string; readonly name: string }[]
  readonly keys: readonly {
    readonly key: string
    readonly store: number | null
    readonly agrees: boolean
    readonly cached: Readonly<Record<string, { readonly version: number; readonly relation: string } | null>>
  }[]
  readonly members: readonly { readonly leader: string | null; readonly term: string | null }[]
}
interface Diff {
  readonly changes: readonly {
    readonly what: string
    readonly before: string | null
    readonly after: string | null
  }[]
}

const metadata = (address: string, ...args: readonly string[]): Promise<Outcome> =>
  preflight(['metadata', ...args, '-s', address])

const asJson = async <T>(
  address: string,
  ...args: readonly string[]
): Promise<T & { readonly exitCode: number }> => {
  const { stdout, stderr, exitCode } = await metadata(address, ...args, '-o', 'json')
  if (stdout === '') throw new Error(`nothing on stdout (exit code ${exitCode}): ${stderr}`)
  return { ...(JSON.parse(stdout) as T), exitCode: exitCode ?? -1 }
}

/** Integers that JavaScript cannot represent become decimal strings, as in our output. Maps have no defined order. */
const printed = async (cluster: LocalCluster, key: string): Promise<unknown> => {
  const { stdout } = await cluster.restatectl(['metadata', 'get', '-k', key])
  return JSON.parse(stdout, (_key, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' && !Number.isSafeInteger(value) ? context?.source : value,
  )
}

/** Runs a watching command until it has printed the expected text, then interrupts it. */
const watching = async (
  args: readonly string[],
  act: () => Promise<void>,
  awaited: string,
): Promise<{ readonly stdout: string; readonly exitCode: number | null }> => {
  const child = spawn(binary(), ['metadata', ...args, '--interval', '200ms', '--timeout', '2m'])
  const exited = once(child, 'exit') as Promise<[number | null]>
  let stdout = ''
  let stderr = ''
  child.stdout.on('data', (chunk: Buffer) => (stdout += chunk.toString()))
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
  const until = (holds: () => boolean) => within(60_000, () => holds() || child.exitCode !== null, 50)
  await until(() => stderr.includes('watching'))
  await act()
  await until(() => stdout.includes(awaited))
  child.kill('SIGINT')
  const [exitCode] = await exited
  return { stdout, exitCode }
}

const timed = /^\d\d:\d\d:\d\d\.\d{3} {2}/

/** One cluster. The steps build on each other. */
describe('the metadata of a real cluster', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let address = ''
  let ids: ReadonlyMap<string, string> = new Map()
  const before = () => fixture('metadata-before.json')
  const after = () => fixture('metadata-after.json')
  const gap = '9000000000000000000'
  const partitions = ['0', '1'].map((id) => ({ kind: 'partition', id }))

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3 })
    address = cluster.addresses[2] ?? ''
  })
  afterAll(async () => {
    await cluster.stop()
    await Promise.all([before(), after()].map((file) => rm(file, { force: true })))
  })

  it('does not exist before the cluster is provisioned', async () => {
    const got = await asJson<Got>(address, 'get', 'nodes_config')
    expect(got).toMatchObject({ exitCode: 3, summary: null, error: { code: 'RP4001' } })
    const cached = await asJson<Got>(address, 'get', 'nodes_config', '--at', 'cached')
    expect(cached).toMatchObject({ exitCode: 3, summary: { version: 0 }, error: { code: 'RP4001' } })
    expect((await metadata(address, 'list')).exitCode).toBe(3)
  })

  it('is listed completely, and has the same value as in restatectl', async () => {
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: isRecording })
    ids = await cluster.nodeIds()
    const listed = await asJson<Listed>(address, 'list')
    expect(listed.exitCode).toBe(0)
    expect(
      listed.keys.flatMap(({ reading, summary }) => (summary === null ? [] : [reading.key])).toSorted(),
    ).toEqual(['bifrost_config', 'nodes_config', 'partition_table', 'pp_epoch_0', 'pp_epoch_1'])
    expect(listed.keys.filter(({ summary }) => summary !== null && summary.failure !== null)).toEqual([])
    // It has integers that JavaScript cannot represent. The tests of `wire` compare every key of every version.
    const got = await asJson<Got>(address, 'get', 'partition_table')
    expect(got).toMatchObject({ exitCode: 0, error: null, value: await printed(cluster, 'partition_table') })
    expect(got.summary?.bodyVersion).toBe(got.summary?.version)
  })

  it('can be read from a saved snapshot', async () => {
    const file = fixture('metadata-snapshot.json')
    await preflight(['check', '-s', address, '--save-snapshot', file, '--settle', '0', '--confirm', 'off'])
    const saved = (...args: readonly string[]) =>
      preflight(['metadata', ...args, '--from', file, '-o', 'json'])
    const { summary } = await asJson<Got>(address, 'get', 'partition_table')
    const { keys } = JSON.parse((await saved('list')).stdout) as Listed
    expect(keys.find(({ reading }) => reading.key === 'partition_table')?.summary).toEqual(summary)
    expect(JSON.parse((await saved('get', 'partition_table')).stdout)).toMatchObject({
      summary,
      value: { numPartitions: 2 },
    })
    expect((await saved('get', 'partition_table', '--at', 'leader')).exitCode).toBe(2)
  })

  it('is the same in the store, at the leader and in the caches, and the report names the node that answered', async () => {
    const id = ids.get('n2')
    const ways = [
      ['--at', 'leader'],
      ['--node', 'n2'],
      ['--at', 'cached', '--node', 'n2'],
    ] as const
    const [plain, ...others] = await Promise.all([
      asJson<Got>(address, 'get', 'partition_table'),
      ...ways.map((way) => asJson<Got>(address, 'get', 'partition_table', ...way)),
    ])
    expect(others.map(({ value }) => value)).toEqual(ways.map(() => plain.value))
    expect(others.map(({ reading }) => reading.at)).toEqual(['leader', 'linearizable', 'cached'])
    expect(others.slice(1).map(({ reading }) => reading.node)).toMatchObject([
      { key: id, name: 'n2' },
      { key: id, name: 'n2' },
    ])
  })

  it('is available as raw bytes and as a hex dump', async () => {
    const file = fixture('metadata.bin')
    const { summary } = await asJson<Got>(address, 'get', 'pp_epoch_0')
    expect((await metadata(address, 'get', 'pp_epoch_0', '-o', `raw=${file}`)).exitCode).toBe(0)
    const bytes = await readFile(file)
    await rm(file)
    expect(bytes.length).toBe(summary?.bytes)
    expect([bytes[0], bytes.readUInt32LE(1)]).toEqual([2, bytes.length - 5])
    const { stdout } = await metadata(address, 'get', 'pp_epoch_0', '--hex')
    expect(stdout.split('\n')[0]).toBe('-- codec 2 (flexbuffers), 1 byte from 0')
    expect(stdout).toContain(`-- body, ${bytes.length - 5} bytes from 5`)
  })

  it('is available as the document of restatectl, but never with hidden secrets or for an untested key', async () => {
    const ours = (key: string) => metadata(address, 'get', key, '-o', 'restatectl')
    const { stdout } = await ours('partition_table')
    expect(stdout).toContain('"end": 18446744073709551615,')
    const theirs = await cluster.restatectl(['metadata', 'get', '-k', 'partition_table'])
    expect(JSON.parse(stdout)).toEqual(JSON.parse(theirs.stdout))
    expect(await Promise.all(['schema_registry', 'rule_book', 'pp_epoch_9'].map(ours))).toMatchObject([
      { exitCode: 2, stdout: '' },
      { exitCode: 2, stdout: '' },
      { exitCode: 1, stdout: '' },
    ])
  })

  it('has no value for an unknown key, and cannot be read from an unknown node', async () => {
    expect(await asJson<Got>(address, 'get', 'nothing_here')).toMatchObject({
      exitCode: 1,
      summary: null,
      error: { code: 'RP4015' },
    })
    const { exitCode, stderr } = await metadata(address, 'get', 'nodes_config', '--node', 'n9')
    expect({ exitCode, named: stderr.includes('RP1010') }).toEqual({ exitCode: 2, named: true })
  })

  it('has the same versions everywhere, once the nodes have read the latest ones', async () => {
    await vi.waitFor(async () => {
      const { keys, members, nodes, exitCode } = await asJson<Versions>(address, 'versions')
      expect(exitCode).toBe(0)
      expect(nodes.map(({ key }) => key)).toEqual(['N1', 'N2', 'N3'])
      expect(keys.filter(({ agrees }) => !agrees)).toEqual([])
      expect(new Set(members.map(({ leader, term }) => `${leader} ${term}`)).size).toBe(1)
    }, eventually)
  })

  it('is watched: a new gap is shown once, with the time, until the command is interrupted', async () => {
    await preflight(['check', '-s', address, '--save-snapshot', before(), '--select', 'consistency'])
    const line = `partition_table: partition 0: range end 9223372036854775807 → ${gap}`
    const { stdout, exitCode } = await watching(
      ['diff', '--watch', '-s', address, '--key', 'partition_table'],
      () =>
        cluster.patchMetadata(
          'partition_table',
          `[{"op":"replace","path":"/partitions/0/1/key_range/end","value":${gap}}]`,
        ),
      'range end',
    )
    expect(exitCode).toBe(130)
    const lines = stdout.trim().split('\n')
    expect(lines.filter((text) => !timed.test(text))).toEqual([])
    expect(lines.map((text) => text.replace(timed, ''))).toEqual(['partition_table: version 1 → 2', line])
    const stored = await asJson<Got>(address, 'get', 'partition_table')
    expect(stored.value).toEqual(await printed(cluster, 'partition_table'))
  })

  it('has a finding for the gap, although every node accepts it', async () => {
    const report = await cluster.whileNothingMoves(
      () => check(address, { scenario: 'partition-table-gap' }),
      { settled: isRecording },
    )
    expect(report).toMatchObject({ verdict: 'failing', grade: { letter: 'F' }, gate: { exitCode: 1 } })
    expect(report.cluster.lifecycle.state).toBe('serving')
    const finding = findingOf(report, 'consistency/key-space-covered-once')
    expect(finding).toMatchObject({
      message: 'gap',
      severity: 'critical',
      details: 'No partition covers 9000000000000000001 to 9223372036854775807 (1.21% of all keys).',
      targets: partitions,
    })
    expect(finding.evidence).toMatchObject([
      {
        fact: 'metadata.partition-table',
        node: expect.stringMatching(/^N\d$/) as unknown,
        value: { version: 2 },
      },
      { fact: 'metadata.logs' },
    ])
  })

  it('can be compared with a saved snapshot, offline and live', async () => {
    await preflight(['check', '-s', address, '--save-snapshot', after(), '--select', 'consistency'])
    // Logs can get a new segment at any time.
    const key = ['--key', 'partition_table']
    const [offline, live] = await Promise.all([
      asJson<Diff>('http://127.0.0.1:1', 'diff', before(), after(), ...key),
      asJson<Diff>(address, 'diff', before(), 'store', ...key),
    ])
    const expected = [
      ['version', '1', '2'],
      ['range end', '9223372036854775807', gap],
    ]
    for (const { changes, exitCode } of [offline, live]) {
      expect(changes.map(({ what, before, after }) => [what, before, after])).toEqual(expected)
      expect(exitCode).toBe(1)
    }
  })

  it('differs permanently between store and caches after an overlap that no node accepts', async () => {
    const overlap = '9500000000000000000'
    await cluster.patchMetadata(
      'partition_table',
      `[{"op":"replace","path":"/partitions/0/1/key_range/end","value":${overlap}}]`,
    )
    const key = ids.get('n2') ?? ''
    const cached = await asJson<Got>(address, 'get', 'partition_table', '--at', 'cached', '--node', 'n2')
    const stored = await asJson<Got>(address, 'get', 'partition_table', '--node', 'n2')
    const version = cached.summary?.version ?? 0
    expect(stored.summary?.version).toBe(3)
    expect(version).toBeLessThan(3)
    const { changes, exitCode } = await asJson<Diff>(address, 'diff', 'n2', '--key', 'partition_table')
    expect(exitCode).toBe(1)
    expect(changes.map(({ what, before }) => [what, before])).toEqual([
      ['version', '3'],
      ['range end', overlap],
    ])
    expect(changes[0]?.after).toBe(String(version))
    const { keys } = await asJson<Versions>(address, 'versions', 'partition_table')
    expect(keys).toMatchObject([
      { store: 3, agrees: false, cached: { [key]: { version, relation: 'behind' } } },
    ])
  })

  it('has a finding for the overlap, although all caches agree', async () => {
    const report = await cluster.whileNothingMoves(
      () => check(address, { scenario: 'partition-table-overlap' }),
      { settled: isRecording },
    )
    expect(report).toMatchObject({ verdict: 'failing', grade: { letter: 'F' }, gate: { exitCode: 1 } })
    expect(report.cluster.lifecycle.state).toBe('serving')
    expect(findingOf(report, 'consistency/key-space-covered-once')).toMatchObject({
      message: 'overlap',
      severity: 'critical',
      details:
        'Several partitions cover 9223372036854775808 to 9500000000000000000 (partitions 0 and 1; 1.5% of all keys).',
      targets: partitions,
    })
    const refused = findingOf(report, 'consistency/cache-matches-store')
    expect(refused).toMatchObject({ message: 'value-refused', severity: 'critical' })
    expect(refused.summary).toBe('No node accepts version 3 of partition_table from the metadata store')
    // Caches follow restatectl within 13 s, so they may or may not have the table with the gap by now.
    expect(refused.details).toMatch(/^All nodes that answer still use version [12]\b/)
    expect(refused.targets).toContainEqual({ kind: 'metadata-key', id: 'partition_table' })
  })

  it('is repaired immediately by restatectl, even with --dry-run, which is why no advice contains it', async () => {
    const patch = '[{"op":"replace","path":"/partitions/0/1/key_range/end","value":9223372036854775807}]'
    await cluster.restatectl([
      ...['metadata', 'patch', '--key', 'partition_table', '--patch', patch, '--dry-run'],
    ])
    expect(await asJson<Got>(address, 'get', 'partition_table')).toMatchObject({ summary: { version: 4 } })
  })

  it('can be read through the other nodes if one is down, and the versions name that node', async () => {
    await cluster.node('n1').kill()
    const silent = ids.get('n1') ?? ''
    // It may have been the metadata leader. Until there is a new one, reading the store fails with an error.
    const codes: (string | null)[] = []
    for (const started = performance.now(); performance.now() - started < 90_000;) {
      const { error } = await asJson<Got>(address, 'get', 'nodes_config')
      codes.push(error?.code ?? null)
      if (error === null) break
    }
    expect(codes.at(-1)).toBeNull()
    expect(codes.filter((code) => code !== null && !code.startsWith('RP4'))).toEqual([])
    const named = await asJson<Got>(address, 'get', 'nodes_config', '--node', 'n1')
    expect(named).toMatchObject({ exitCode: 3, error: { code: 'RP2101' } })
    const { keys } = await asJson<Versions>(address, 'versions', 'nodes_config')
    expect(keys[0]?.cached[silent]).toMatchObject({ relation: 'unknown', error: { code: 'RP2101' } })
  })
})
