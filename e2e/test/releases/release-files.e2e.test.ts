import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it } from 'vitest'
import { fixture, preflight, problems, type Report } from '../../src/preflight.ts'
import { release } from './release.ts'
import { results } from './results-table.ts'

const env = { SLACK_URL: 'http://127.0.0.1:1' }

const json = async <T>(...args: readonly string[]): Promise<T> => {
  const { stdout, stderr } = await preflight([...args, '-o', 'json'], { env })
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout) as T
}

it.each([
  ['5edecae', '113bb23c7928892d'],
  ['937a8ccf', '0dec8e187134b085'],
  ['c7e92b09', 'd529bcf946a8890d'],
  ['44f0dd9b', 'bbc1cdccfa8866df'],
  ['d66bca4f', 'd66feeb31e69231e'],
  ['8040610f', 'c62cb348a133d527'],
  ['18532c08', 'ac033b9a6362bc4c'],
  ['1407f362', 'dec549428a0ad7c1'],
  ['fc05c720', '33cac7c64fb758b6'],
  ['b2f958f7', '288a60a69d777f99'],
  ['330158f0', '90a0b1cad61de7c7'],
  ['be87491d', 'b2a243b9e267ed96'],
])('the files of %s are unchanged', (commit, digest) => {
  const hash = createHash('sha256')
  for (const name of globSync(['**/*.*', '.config/*'], { cwd: fixture(`releases/${commit}`) }).toSorted())
    hash.update(readFileSync(fixture(`releases/${commit}/${name}`)))
  expect(hash.digest('hex').slice(0, 16)).toBe(digest)
})

describe('the table of results', () => {
  it('has no changed exit code of a release', () => {
    const codes = results.map(({ cluster, run, earlier }) => [cluster, run, earlier])
    const digest = createHash('sha256').update(JSON.stringify(codes)).digest('hex').slice(0, 16)
    expect(digest, 'Update it only for new lines or a new release').toMatchInlineSnapshot(
      `"06da8470b24b9235"`,
    )
  })

  it('differs from a release only if a table has the case, with exactly its codes and an action', () => {
    const page = ['../../../docs/how-to/upgrade.md', './corrected-results.md']
      .map((path) => readFileSync(new URL(path, import.meta.url), 'utf8'))
      .join('\n')
    const rows = page.split('\n').map((line) => line.split(/ *\| */u).slice(1, -1))
    const changes = results.flatMap(({ run, earlier, today, corrected = run }) =>
      Object.values(earlier).flatMap((before) => (before === today ? [] : { corrected, before, today })),
    )
    const listed = (codes: readonly number[]) => [...new Set(codes)].toSorted((a, b) => a - b).join(', ')
    for (const [name, own] of Map.groupBy(changes, ({ corrected }) => corrected))
      expect(rows.find(([first]) => first === name)).toEqual([
        name,
        listed(own.map(({ before }) => before)),
        listed(own.map(({ today }) => today)),
        expect.stringMatching(/.\.$/u),
      ])
  })
})

describe('the files of 937a8ccf', () => {
  const files = release('937a8ccf')
  const healthy = files.json<Report>('report-healthy.json')
  const nodeDown = files.json<Report>('report-node-down.json')

  it.each([
    ['snapshot-healthy', healthy],
    ['capture-healthy', healthy],
    ['snapshot-node-down', nodeDown],
    ['capture-node-down', nodeDown],
  ])('%s gives the verdict of its time', async (name, then) => {
    const now = await json<Report>('check', '--from', files.path(`${name}.json.gz`))
    const states = ({ cluster }: Report) => cluster.nodes.map(({ id, state }) => `${id} ${state}`).toSorted()
    expect(now.verdict).toBe(then.verdict)
    expect(states(now)).toEqual(states(then))
    expect(now.cluster.partitions).toMatchObject({ count: 4, led: 4 })
    // A capture has tokens in place of host names.
    const found = (report: Report) => problems(report).map((text) => text.replace(/\/\/[^:]+/u, ''))
    expect(found(now)).toEqual(expect.arrayContaining(found(then)))
    if (then === healthy) expect(now.checks.filter(({ outcome }) => outcome === 'unknown')).toEqual([])
  })

  it('reports can be compared', async () => {
    const diff = await json('diff', files.path('report-healthy.json'), files.path('report-node-down.json'))
    expect(JSON.stringify(diff)).toContain('n3 (N3) does not answer')
  })

  it.each([
    ['report-healthy.json', 0],
    ['report-node-down.json', 1],
  ])('%s decides a gate', async (name, exitCode) => {
    const report = files.json<Report>(name)
    const selected = report.checks.filter(({ id, outcome }) => outcome === 'pass' && !id.startsWith('acme/'))
    const select = ['health/node-alive', ...selected.map(({ id }) => id)].join()
    const outcome = await preflight(['gate', '--report', files.path(name), '--select', select, '--', 'true'])
    expect(outcome.exitCode, outcome.stderr).toBe(exitCode)
  })

  it('the configuration loads its plugin, profile and waivers', async () => {
    const config = ['--config', files.path('restate-preflight.config.yaml'), '--cluster', 'shop']
    const report = await json<Report>('check', ...config, '--from', files.path('snapshot-node-down.json'))
    expect(report.findings.map(({ summary }) => summary)).toEqual(
      expect.arrayContaining([
        'Node n1 does not start with shop-',
        '4 partitions have had a leader on 3 nodes',
      ]),
    )
    expect(report.findings.find(({ check }) => check === 'health/node-alive')).toMatchObject({
      waiver: { id: 'node-alive-N3', reason: 'new disk is ordered', owner: 'ops', ticket: 'OPS-7' },
    })
    const deploy = await json('check', 'deploy', ...config, '--from', files.path('snapshot-healthy.json'))
    expect(deploy).toMatchObject({ run: { profile: 'deploy' } })
    expect(JSON.stringify(deploy)).toContain('"name":"min-coverage","limit":0.95')
  })

  describe('the history', () => {
    const history = ['--config', files.path('restate-preflight.config.yaml')]
    const database = new DatabaseSync(files.path('history.db'))
    const runs = database
      .prepare(
        'select run.id, name, verdict, numbers from run join cluster on cluster.id = cluster order by at',
      )
      .all() as { id: string; name: string; verdict: string; numbers: string }[]
    database.close()

    it.each([
      ['shop', 10],
      ['gone', 2],
    ])('keeps the runs of %s with their numbers', async (cluster, count) => {
      const { stdout } = await preflight(['history', 'export', '--cluster', cluster, ...history], { env })
      const exported = stdout.split('\n').map((line) => JSON.parse(line) as unknown)
      expect(exported).toHaveLength(count)
      expect(exported).toMatchObject(
        runs
          .filter(({ name }) => name === cluster)
          .map(({ id, verdict, numbers }) => ({ id, verdict, numbers: JSON.parse(numbers) })),
      )
    })

    it('keeps the events', async () => {
      const { events } = await json<{ events: unknown }>(
        ...['history', '--cluster', 'shop', '--last', '36500d', ...history],
      )
      expect(events).toEqual(
        expect.arrayContaining(
          [
            { kind: 'cluster', value: 'degraded', until: '2026-12-26T01:38:33.852Z' },
            { node: 'N3', value: 'unreachable', since: '2026-12-26T01:37:41.322Z' },
            { kind: 'process', node: 'N3', before: '1', value: '2' },
            { kind: 'process', node: 'N3', before: '2', value: '3' },
          ].map((event) => expect.objectContaining(event)),
        ),
      )
    })

    it('keeps every field of a report', async () => {
      const { id } = files.json<{ run: { id: string } }>('report-node-down.json').run
      // The printed report also names the cluster in its commands.
      const stored = files
        .text('report-node-down.json')
        .replaceAll(/ (?:-s http:[\w/.:]+|--cluster shop)/gu, '')
      expect(await json('history', 'show', id, ...history)).toMatchObject({
        ...(JSON.parse(stored) as Report),
        schemaVersion: expect.stringMatching(/^2\./u),
      })
    })
  })
})
