/** Values that a real server has stored, written again in another order or with one edit. */
import { readFileSync } from 'node:fs'
import { contentOf } from '@restate-preflight/cluster'
import { compareContents } from '@restate-preflight/engine'
import { encodeMetadataValue } from '@restate-preflight/testkit/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

type Value = Parameters<typeof encodeMetadataValue>[0]
type Path = readonly string[]

const file = new URL('../../wire/test/recorded/1.8.1.json', import.meta.url)
const recorded = JSON.parse(readFileSync(file, 'utf8')) as Record<string, { printed: string }>

/** The encoder has no booleans, and takes large numbers as bigints. */
const revive = (_: string, value: unknown, context?: { source?: string }) => {
  if (typeof value === 'boolean') return Number(value)
  return typeof value === 'number' && value >= 2 ** 32 ? BigInt(context?.source ?? '') : value
}

const isContainer = (value: Value): value is Record<string, Value> =>
  typeof value === 'object' && value !== null

const change = (value: Value, edit: (value: Value, path: Path) => Value, path: Path = []): Value => {
  if (!isContainer(value)) return edit(value, path)
  const parts = Object.entries(value).map(
    ([name, item]) => [name, change(item, edit, [...path, name])] as const,
  )
  return edit(Array.isArray(value) ? parts.map(([, item]) => item) : Object.fromEntries(parts), path)
}

/** The recorded cluster has one node, one deployment and one subscription, so each gets a twin. */
const addTwins = (value: Value, path: Path): Value => {
  if (!Array.isArray(value)) return value
  const items = value as readonly Value[]
  const name = path.at(-1)
  if (name === 'replica_set') return [1, 2, 3]
  if (name === 'features') return [...items, 'another-feature']
  if (!['nodes', 'deployments_v2', 'subscriptions', 'kafka_clusters'].includes(name ?? '')) return items
  const twin = change(items[0] ?? null, (part, at) => {
    if (name === 'nodes' && ['0', '1.Node.current_generation.0'].includes(at.join('.'))) return 2
    return typeof part === 'string' && /^(?:dp_|sub_|n1$|lab$)/.test(part) ? `${part}2` : part
  })
  return [...items, twin]
}

/** The fields of Restate's types that are a HashMap, a HashSet or an EnumSet. */
const unordered =
  /^(?:nodes|features|nodes\.\d+\.1\.Node\.roles|partitions|logs|(?:current|next)\.replica_set|subscriptions|kafka_clusters|deployments_v2(?:\.\d+\.services(?:\.\d+\.handlers)?)?)$/

const shuffle = (value: Value, random: Iterator<number>): Value =>
  change(value, (part, path) => {
    if (!isContainer(part) || (Array.isArray(part) && !unordered.test(path.join('.')))) return part
    const parts = Object.entries(part)
      .map((entry) => ({ entry, rank: random.next().value as number }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ entry }) => entry)
    return Array.isArray(part) ? parts.map(([, item]) => item) : Object.fromEntries(parts)
  })

const listChanges = (key: string, ...values: readonly [Value, Value]) => {
  const [before, after] = values.map((value) => contentOf(key, encodeMetadataValue(value), 1, 'keep'))
  expect([before?.failure, after?.failure]).toEqual([null, null])
  return compareContents(
    { contents: new Map([[key, before!]]) },
    { contents: new Map([[key, after!]]) },
    String,
  )
}

/** For each key, the fields that are edited, with a new value that the change must show. */
const edits: Record<string, readonly (readonly [path: RegExp, value: Value])[]> = {
  nodes_config: [
    [/^cluster_name$|\.location$/, 'edited'],
    [/\.address$/, 'http://edited:5122/'],
    [/\.storage_state$/, 'read-only'],
    [/\.worker_state$/, 'draining'],
    [/\.current_generation\.1$/, 4711],
  ],
  partition_table: [[/\.key_range\.(?:start|end)$|\.log_id$|^num_partitions$/, 4711]],
  bifrost_config: [
    [/\.target_nodeset_size$/, 7],
    [/\.chain\.1\.0$/, 4711],
  ],
  pp_epoch_1: [[/^epoch$|^current\.version$|\.replica_set\.\d$|\.affinity\.Node$/, 4711]],
  schema_registry: [
    [/\.(?:documentation|journal_retention|address|team|owner|handler|content_type)$/, 'edited'],
    [/\.(?:revision|public|created_at)$/, 4711],
  ],
}

describe.each(Object.entries(edits))('%s', (key, fields) => {
  const value = change(JSON.parse(recorded[key]!.printed, revive) as Value, addTwins)
  const ranks = fc.iterator(fc.nat(), { minLength: Infinity })

  it('has no change in any order of its lists and maps', async () => {
    await fc.assert(
      fc.property(
        ranks,
        (random) => void expect(listChanges(key, value, shuffle(value, random))).toEqual([]),
      ),
    )
  })

  it('has exactly one change after a single field was edited', async () => {
    const possible: (readonly [string, Value])[] = []
    change(value, (part, path) => {
      const edit = fields.find(([pattern]) => pattern.test(path.join('.')))
      if (edit !== undefined && !isContainer(part)) possible.push([path.join('.'), edit[1]])
      return part
    })
    await fc.assert(
      fc.property(fc.constantFrom(...possible), ranks, ([at, next], random) => {
        const edited = change(value, (part, path) => (path.join('.') === at ? next : part))
        const changes = listChanges(key, value, shuffle(edited, random))
        expect(changes.map(({ after }) => after)).toEqual([expect.stringContaining(`${next as string}`)])
      }),
    )
  })
})

it('reports a changed secret of the registry, and shows neither value', () => {
  const read = (header: string) => {
    const deployments = [{ id: 'dp_1', additional_headers: { 'x-key': header, 'x-team': 'shop' } }]
    const value = encodeMetadataValue({ version: 1, deployments_v2: deployments })
    return { contents: new Map([['schema_registry', contentOf('schema_registry', value, 1)]]) }
  }
  expect(compareContents(read('hunter2'), read('hunter2'), String)).toEqual([])
  const changes = compareContents(read('hunter2'), read('hunter3'), String)
  expect(changes.map(({ text }) => text)).toEqual([expect.stringMatching(/dp_1.*x-key.*changed/)])
  expect(JSON.stringify([changes, [...read('hunter2').contents]])).not.toContain('hunter')
})
