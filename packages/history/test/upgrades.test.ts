import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { gunzipSync } from 'node:zlib'
import { facts, valueOf } from '@restate-preflight/core'
import {
  collectedAt,
  instantOf,
  ofCluster,
  withEarlierSnapshot,
  withFacts,
} from '@restate-preflight/core/host'
import { assert, expect, it } from 'vitest'
import { historyReport, openHistory } from '../src/index.ts'
import { runAt } from './runs.ts'

const releases = new URL('../../../e2e/fixtures/releases/', import.meta.url)
const frozen = (release: string) => new URL(`${release}/history.db.gz`, releases)

/** The settings of a service that 0.1.3 began to keep. */
const laterSettings = { enableLazyState: false, retryPolicy: { maxAttempts: 70 } }

it.each(readdirSync(releases).filter((name) => existsSync(frozen(name))))(
  'adds no change to the history of %s if the cluster is the same',
  async (release) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-upgrade-'))
    const file = join(folder.path, 'history.db')
    writeFileSync(file, gunzipSync(readFileSync(frozen(release))))
    await using history = await openHistory(file, { now: () => Date.UTC(2100) })
    expect.hasAssertions()
    for (const cluster of await history.clusters()) {
      const latest = await history.latest(cluster.id)
      if (latest === null) continue
      const endedAt = instantOf(cluster.lastRunAt + 60_000)
      const services = valueOf(latest, facts.services)?.map((own) => ({ ...laterSettings, ...own }))
      const recording = withFacts(
        latest,
        services ? ofCluster(facts.services, collectedAt(services, endedAt)) : {},
      )
      const { report } = await runAt(0, { name: cluster.name, cluster: { build: () => recording } })
      await history.record({ recording, report: { ...report, run: { ...report.run, endedAt } } })
      const { events, runs } = await historyReport(history, cluster, cluster.lastRunAt + 1, {
        onlyMetadata: true,
      })
      expect([events, runs.map(({ id }) => id)]).toEqual([[], [report.run.id]])
    }
  },
)

it.each(readdirSync(releases).filter((name) => existsSync(frozen(name))))(
  'keeps each period in the history of %s, with the size of its outages and its changes of the metadata',
  async (release) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-upgrade-'))
    const file = join(folder.path, 'history.db')
    writeFileSync(file, gunzipSync(readFileSync(frozen(release))))
    const readRows = (query: string) => {
      using database = new DatabaseSync(file)
      return database.prepare(query).all()
    }
    const order = 'order by cluster, kind, subject, since'
    const columns = 'cluster, kind, subject, value || label as text, since, until, ended'
    const periods = readRows(
      `select ${columns} from period where kind not in ('peak', 'fingerprint') ${order}`,
    )
    const peaks = readRows(
      `select cast(label as integer) as size from period where kind = 'peak' and subject like 'outage %' ${order}`,
    )
    await (await openHistory(file))[Symbol.asyncDispose]()
    expect(readRows(`select ${columns} from period where kind != 'fingerprint' ${order}`)).toEqual(periods)
    expect(readRows(`select magnitude as size from period where magnitude is not null ${order}`)).toEqual(
      expect.arrayContaining(peaks),
    )
    expect(
      readRows(
        `select 1 from period where began is null or (kind in ('metadata', 'routine') and value = '')`,
      ),
    ).toEqual([])
  },
)

const readLatest = async (release: string) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-upgrade-'))
  const file = join(folder.path, 'history.db')
  writeFileSync(file, gunzipSync(readFileSync(frozen(release))))
  await using history = await openHistory(file, { now: () => Date.UTC(2100) })
  const [cluster] = await history.clusters()
  const latest = await history.latest(cluster?.id ?? -1)
  assert(latest !== null)
  return latest
}

it('hands the last good value in the history of 0.1.6 on to the next run', async () => {
  const latest = await readLatest('b2f958f7')
  const [edit] = valueOf(withEarlierSnapshot(latest, latest), facts.earlierSnapshot)?.edits ?? []
  expect(edit).toMatchObject({ key: 'partition_table', version: 2, good: { value: { version: 1 } } })
  // The border between the first two partitions, as in partition_table.v1.json.
  expect(JSON.stringify(edit?.good)).toContain('4611686018427387903')
})

it('keeps the restore in the history of 0.1.7 for its day, with the lost deployment', async () => {
  const latest = await readLatest('330158f0')
  const listSetbacks = (hoursLater: number) => {
    const takenAt = instantOf(Date.parse(latest.takenAt) + hoursLater * 3_600_000)
    return valueOf(withEarlierSnapshot({ ...latest, takenAt }, latest), facts.earlierSnapshot)?.setbacks
  }
  expect(listSetbacks(23)).toMatchObject([{ deployments: [{ services: ['Mail'] }] }])
  expect(listSetbacks(25)).toEqual([])
})

it('names the lost deployment a year after 0.1.8 has noticed a restore without reporting it', async () => {
  const latest = await readLatest('be87491d')
  const beforeMail = gunzipSync(readFileSync(new URL('be87491d/snapshot-first.json.gz', releases)))
  const deployments = valueOf(JSON.parse(beforeMail.toString()), facts.deployments)
  assert(deployments !== undefined)
  const takenAt = instantOf(Date.parse(latest.takenAt) + 365 * 86_400_000)
  const audit = withFacts(
    { ...latest, takenAt },
    ofCluster(facts.deployments, collectedAt(deployments, takenAt)),
  )
  expect(valueOf(withEarlierSnapshot(audit, latest), facts.earlierSnapshot)?.setbacks).toMatchObject([
    { deployments: [{ services: ['Mail'] }] },
  ])
})
