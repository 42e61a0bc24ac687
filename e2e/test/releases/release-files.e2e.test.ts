// @module-tag quick
import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it } from 'vitest'
import { fixture, preflight, problems, type Report } from '../../src/preflight.ts'
import { stopClockAt } from '../../src/recordings.ts'
import { release } from './release.ts'

const json = async <T>(...args: readonly string[]): Promise<T> => {
  const { stdout, stderr } = await preflight([...args, '-o', 'json'])
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout) as T
}

it.each([
  ['5edecae', '1a9d5b70a56a6536'],
  ['937a8ccf', '36cb8bef1f7cdad0'],
  ['c7e92b09', 'd529bcf946a8890d'],
  ['44f0dd9b', 'ccbac34b160439e7'],
  ['d66bca4f', '06fe98fa84ce4431'],
  ['8040610f', '7fd99f8a51a206a8'],
  ['18532c08', '0cab81b66e530168'],
  ['1407f362', 'b529d07e269da517'],
  ['fc05c720', 'c783ccd099fbb9ea'],
  ['b2f958f7', '224b4cd6ec8bb8f8'],
  ['330158f0', '0750010fe9310cc7'],
  ['be87491d', '4914de86b832bb4b'],
  ['ae9252a9', 'a305804607185d94'],
  ['4ebb749b', '9b37198218ef464b'],
])('the files of %s are unchanged', (commit, digest) => {
  const hash = createHash('sha256')
  for (const name of globSync(['**/*.*', '.config/*'], { cwd: fixture(`releases/${commit}`) }).toSorted())
    hash.update(readFileSync(fixture(`releases/${commit}/${name}`)))
  expect(hash.digest('hex').slice(0, 16)).toBe(digest)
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
    const outcome = await preflight(['gate', '--report', files.path(name), '--select', select], {
      env: stopClockAt(report),
    })
    expect(outcome.exitCode, outcome.stderr).toBe(exitCode)
  })

  it('the waivers accept the node that is down', async () => {
    const from = ['--from', files.path('snapshot-node-down.json'), '--waivers', files.path('waivers.yaml')]
    const report = await json<Report>('check', ...from)
    expect(report.findings.find(({ check }) => check === 'health/node-alive')).toMatchObject({
      waiver: { id: 'node-alive-N3', reason: 'new disk is ordered', owner: 'ops', ticket: 'OPS-7' },
    })
  })

  describe('the history', () => {
    const history = ['--history', files.path('history.db')]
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
      const { stdout } = await preflight(['history', 'export', '--cluster', cluster, ...history])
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

it('the waivers of ae9252a9 hold for its configured cluster, with a fingerprint and without a cluster', async () => {
  const files = release('ae9252a9')
  const config = ['--config', files.path('restate-preflight.config.yaml')]
  expect(await json('check', ...config, '--from', files.path('snapshot-node-down.json'))).toMatchObject({
    run: { cluster: 'production' },
    gate: { exitCode: 0 },
    waivers: { entries: [{ state: 'active' }, { state: expect.not.stringMatching('elsewhere') }] },
  })
})

it('the waiver of 4ebb749b holds for its cluster, whose own checks still apply', async () => {
  const files = release('4ebb749b')
  const config = ['--config', files.path('restate-preflight.config.yaml')]
  const report = await json<Report>('check', ...config, '--from', files.path('snapshot-node-down.json'))
  expect(report).toMatchObject({
    run: { cluster: 'production' },
    waivers: { entries: [{ state: 'active' }] },
  })
  expect(report.findings).toContainEqual(
    expect.objectContaining({
      check: 'health/node-alive',
      waiver: expect.objectContaining({ id: 'node-alive-N3' }),
    }),
  )
  expect(report.checks.find(({ id }) => id === 'health/leaders-spread')?.outcome ?? 'skipped').toBe('skipped')
})

it.each(['ae9252a9', '4ebb749b'])(
  'the history of %s keeps its reports, and its snapshots keep their exit codes',
  async (commit) => {
    const files = release(commit)
    for (const name of ['first', 'released', 'node-down']) {
      const then = files.json<Report & { run: { id: string } }>(`report-${name}.json`)
      expect(await json('history', 'show', then.run.id, '--history', files.path('history.db'))).toMatchObject(
        {
          run: then.run,
          findings: then.findings.map(({ id, summary }) => ({ id, summary })),
        },
      )
      const now = await json<Report>('check', '--from', files.path(`snapshot-${name}.json.gz`))
      expect(now.gate.exitCode).toBe(then.gate.exitCode)
    }
  },
)
