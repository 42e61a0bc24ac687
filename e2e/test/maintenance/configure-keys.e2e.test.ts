// @module-tag advice
import { randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { serverBinary, availableVersions, startCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { dirname } from 'node:path'
import { fixture, preflight } from '../../src/preflight.ts'

interface Key {
  readonly table: string
  readonly name: string
  readonly value: string
}

interface Report {
  readonly exitCode: number
  readonly settings: number
  readonly blockers: readonly { rule: string; key: string; line: number | null; meant: string | null }[]
  readonly notes: readonly string[]
}

const idOf = ({ table, name }: Key): string => (table === '' ? name : `${table}.${name}`)

/** The keys of a dump, read without the parser of the command. */
const keysIn = (dump: string): readonly Key[] =>
  dump.split(/^(?=\[)/m).flatMap((section) => {
    const table = /^\[(.+)\]/.exec(section)?.[1] ?? ''
    const pairs = [...section.matchAll(/^([\w-]+) = (\[\n[^]*?\n\]|.*)/gm)]
    return pairs.map(([, name = '', value = '']) => ({ table, name, value: value.replaceAll('\n', '') }))
  })

const linesOf = (keys: readonly Key[]): readonly (string | Key)[] =>
  [...Map.groupBy(keys, ({ table }) => table)]
    .toSorted(([a], [b]) => a.localeCompare(b))
    .flatMap(([table, within]) => [table === '' ? '# top level' : `[${table}]`, ...within])

const textOf = (keys: readonly Key[]): string =>
  linesOf(keys)
    .map((line) => (typeof line === 'string' ? line : `${line.name} = ${line.value}`))
    .join('\n')

const saved = async (text: string): Promise<string> => {
  const file = fixture(`${randomUUID()}.toml`)
  await writeFile(file, text)
  return file
}

const ask = async (server: string, text: string, ...more: readonly string[]): Promise<Report> => {
  const file = await saved(text)
  const { stdout } = await preflight(['can-i', 'configure', file, '--server', server, '-o', 'json', ...more])
  return JSON.parse(stdout) as Report
}

/** Whole numbers below a limit, the same in every run. */
const seeded = (seed: number): ((limit: number) => number) => {
  let state = seed
  return (limit) => {
    state = (state * 48_271) % 2_147_483_647
    return state % limit
  }
}

describe.each(availableVersions())('the keys of Restate %s', (version) => {
  const server = serverBinary(version)
  const run = execa({ extendEnv: false, reject: false, timeout: 60_000 })
  const ownDump = async () => (await run(server, ['--dump-config'])).stdout

  /** Changes each key once, 25 in a file, and expects exactly these in the answer. Returns the keys with what was suggested. */
  const changeEach = async (keys: readonly Key[], change: (key: Key) => Key) => {
    // Some changes give a valid key: RocksDB options exist in several tables. Tables of headers take any key.
    const mistakeOf = async (key: Key, others: readonly Key[]): Promise<Key> => {
      const changed = change(key)
      if (others.some((other) => `${idOf(other)}.`.startsWith(`${idOf(changed)}.`)))
        return mistakeOf(key, others)
      const file = await saved(textOf([{ ...changed, value: '[[[true]]]' }]))
      return (await run(server, ['--dump-config', '-c', file])).failed ? mistakeOf(key, others) : changed
    }
    const all = keysIn(await ownDump())
    const files = Math.ceil(keys.length / 25)
    const suggested = new Map<string, string | null>()
    for (const batch of Map.groupBy(keys, (_, index) => index % files).values()) {
      const mistakes = new Map<string, Key>()
      for (const key of batch) mistakes.set(idOf(key), await mistakeOf(key, [...all, ...mistakes.values()]))
      const content = all.map((key) => mistakes.get(idOf(key)) ?? key)
      const { exitCode, blockers } = await ask(server, textOf(content))
      const expected = [...mistakes.values()].map(
        (key) => `${linesOf(content).indexOf(key) + 1} ${idOf(key)}`,
      )
      expect(blockers.map(({ line, key }) => `${line} ${key}`).toSorted()).toEqual(expected.toSorted())
      expect(exitCode).toBe(5)
      for (const [id, mistake] of mistakes)
        suggested.set(id, blockers.find(({ key }) => key === idOf(mistake))?.meant ?? null)
    }
    return [...suggested]
  }

  it('are accepted as the server prints them', async () => {
    const dump = await ownDump()
    const settings = dump.match(/^[\w-]+ = /gm)?.length
    expect(await ask(server, dump)).toMatchObject({ exitCode: 0, settings, blockers: [], notes: [] })
    expect(keysIn(dump)).toHaveLength(settings ?? 0)
  })

  it('are found if misspelled, each with the right spelling', async () => {
    const below = seeded(2026)
    const misspelled = (name: string): string => {
      const at = below(name.length - 1)
      const [start, rest] = [name.slice(0, at), name.slice(at)]
      const slips = [
        start + rest.slice(1),
        start + rest.charAt(0) + rest,
        start + rest.charAt(1) + rest.charAt(0) + rest.slice(2),
        `${start}x${rest.slice(1)}`,
        name.replaceAll('-', '_'),
        name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase()),
      ]
      return slips[below(slips.length)] ?? name
    }
    // A misspelled header is another valid header.
    const keys = keysIn(await ownDump()).filter(({ table }) => !table.endsWith('headers'))
    const suggested = await changeEach(keys, (key) => ({ ...key, name: misspelled(key.name) }))
    expect(suggested.filter(([id, meant]) => meant !== id)).toEqual([])
  })

  it('are found if moved to another table, with the right table if their name is unique', async () => {
    const below = seeded(1226)
    const keys = keysIn(await ownDump())
    const tables = [...new Set(keys.map(({ table }) => table))]
    const suggested = await changeEach(keys, (key) => ({ ...key, table: tables[below(tables.length)] ?? '' }))
    const unique = keys.filter((key) => keys.filter(({ name }) => name === key.name).length === 1).map(idOf)
    const wrong = suggested.filter(
      ([id, meant]) => unique.includes(id) && !id.includes('headers.') && meant !== id,
    )
    expect(wrong).toEqual([])
  })

  it('are compared with a cluster, whose node does not start with another name for the cluster', async () => {
    await using cluster = await startCluster({ driver: 'processes', nodes: 1, version, clusterName: 'shop' })
    const compare = (text: string) => ask(server, text, '-s', cluster.node('n1').address)
    const names = `cluster-name = "shop"\nnode-name = "n1"\nbase-dir = "${dirname(cluster.node('n1').dataDir)}"\n`
    const withoutEffect = ({ notes }: { readonly notes: readonly string[] }) =>
      notes.filter((note) => note.includes('has no effect')).map((note) => note.split('. ')[1])
    expect(await compare(names)).toMatchObject({
      exitCode: 0,
      notes: ['The cluster is not provisioned, so nothing was compared.'],
    })
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: false })

    const same = await compare(`${names}default-num-partitions = 2\ndefault-replication = 1`)
    expect([same.exitCode, same.notes[0], ...withoutEffect(same)]).toEqual([
      0,
      'These are the settings of n1 (N1).',
    ])
    const changed = await compare(`${names}default-num-partitions = 48\ndefault-replication = 2`)
    expect([changed.exitCode, ...withoutEffect(changed)]).toEqual([
      0,
      'The number of partitions stays 2, not 48.',
      'The replication of logs stays {node: 1}, not {node: 2}',
      'The replication of partitions stays {node: 1}, not {node: 2}',
    ])
    expect(await compare('cluster-name = "store"\nnode-name = "first"')).toMatchObject({
      exitCode: 5,
      blockers: [
        { rule: 'cut-off-from-data', key: 'cluster-name', line: 1 },
        { rule: 'cut-off-from-data', key: 'node-name', line: 2 },
      ],
    })

    const node = cluster.node('n1')
    await node.kill()
    expect(await compare(names)).toMatchObject({ exitCode: 3, blockers: [{ rule: 'cluster-unread' }] })
    // The node may answer for a moment before it exits.
    await Promise.allSettled([node.start({ env: { RESTATE_CLUSTER_NAME: 'store' } })])
    await node.untilGone()
    // Its last log lines can be lost, so only a start with the right name shows that the name was the cause.
    await node.start()
    await cluster.waitUntilServing({ settled: false })
  })
})
