// @module-tag commands
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { startPostgres, whyNoPostgres } from '@restate-preflight/local-cluster'
import { describe, expect, it } from 'vitest'
import { simulate } from '@restate-preflight/testkit/simulation'
import { fixture, preflight } from '../../src/preflight.ts'
import { release } from './release.ts'

describe.each([
  ['history-3', 'eac1d46e402a8d2c'],
  ['history-4', '9f6ffcd84ae2c146'],
  ['history-5', '0f803cbb2d9170e1'],
])('the frozen %s', (folder, checksum) => {
  const files = release(folder)

  /** `runs.json` has what `history export` printed for each cluster when the files were written. */
  const expectAllRuns = async (location: string) => {
    for (const [cluster, runs] of Object.entries(files.json<Record<string, object[]>>('runs.json'))) {
      const { stdout, stderr } = await preflight([
        'history',
        'export',
        '--cluster',
        cluster,
        '--history',
        location,
      ])
      expect(stderr).toBe('')
      expect(stdout.split('\n').map((line) => JSON.parse(line) as unknown)).toMatchObject(runs)
    }
  }

  it('is unchanged', () => {
    const hash = createHash('sha256')
    for (const name of readdirSync(fixture(`releases/${folder}`)).toSorted())
      hash.update(readFileSync(fixture(`releases/${folder}/${name}`)))
    expect(hash.digest('hex').slice(0, 16)).toBe(checksum)
  })

  it('keeps all its runs in SQLite', async () => {
    await expectAllRuns(files.path('history.db'))
  })

  // Skipped only if PostgreSQL is not installed, which the output shows, and never with CI=true.
  it.skipIf(whyNoPostgres())('keeps all its runs in PostgreSQL', async () => {
    await using postgres = await startPostgres()
    const url = await postgres.createDatabase()
    await postgres.query(url, `\\include '${files.path('postgres.sql')}'`)
    await expectAllRuns(url)
    // A forecast reads the last snapshot, and migrates nothing.
    const forecast = await preflight(['forecast', '--cluster', 'shop', '--history', url])
    expect(forecast).toMatchObject({ exitCode: 0, stderr: '' })
  })
})

// Skipped only if PostgreSQL is not installed, which the output shows, and never with CI=true.
it.skipIf(whyNoPostgres()).each([
  ['8040610f', 'shop'],
  ['18532c08', 'shop'],
  ['4ebb749b', 'production'],
])('the histories of %s take a further run, and keep the earlier ones', async (commit, name) => {
  const files = release(commit)
  await using cluster = await simulate({})
  await using postgres = await startPostgres()
  const url = await postgres.createDatabase()
  await postgres.query(url, `\\include '${files.path('history.postgres.sql')}'`)
  const config = files.write(
    'shop.json',
    JSON.stringify({ clusters: { [name]: { addresses: cluster.addresses } } }),
  )
  for (const location of [files.path('history.db'), url]) {
    const run = (...args: string[]) => preflight([...args, '--config', config, '--history', location])
    const runs = async () =>
      (await run('history', 'export')).stdout
        .split('\n')
        .map((line) => (JSON.parse(line) as { id: string }).id)
    const before = await runs()
    expect(await run('check', 'health/node-alive', '--record')).toMatchObject({ exitCode: 0, stderr: '' })
    expect(new Set(await runs()).symmetricDifference(new Set(before)).size).toBe(1)
    expect(await run('history', '--metadata', '--last', '36500d')).toMatchObject({
      exitCode: 0,
      stderr: '',
    })
  }
})
