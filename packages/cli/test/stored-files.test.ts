import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { loadWaivers } from '@restate-preflight/config'
import { expect, it } from 'vitest'
import { readRecording, readReport } from '../src/connect/source.ts'
import { judge } from './judge.ts'

const releases = join(import.meta.dirname, '../../../e2e/fixtures/releases')
const find = (...patterns: readonly string[]): readonly string[] =>
  globSync(patterns, { cwd: releases }).toSorted()
const unpack = (name: string): Readonly<Record<string, unknown>> =>
  JSON.parse(gunzipSync(readFileSync(join(releases, name))).toString()) as Record<string, unknown>

it.each(find('*/{snapshot,capture}-*.gz', '*/*.capture.json.gz'))(
  '%s keeps its facts, and is judged',
  async (name) => {
    const recording = await readRecording(join(releases, name))
    expect(recording.facts).toMatchObject(unpack(name)['facts'] as object)
    const { checks } = await judge(recording)
    expect(checks.filter(({ outcome }) => outcome === 'error')).toEqual([])
    expect(checks.map(({ outcome }) => outcome)).toContain('pass')
  },
)

// `report-all` has a report for each cluster, and is only written.
it.each(find('*/report-*.gz').filter((name) => !name.includes('report-all')))(
  '%s keeps its values',
  async (name) => {
    expect(await readReport(join(releases, name))).toMatchObject(unpack(name))
  },
)

it.each(find('*/{waivers,restarts}.yaml'))('%s keeps its waivers', async (file) => {
  const set = await loadWaivers({
    cwd: releases,
    directory: releases,
    file,
    checkIds: null,
    nowMs: Date.UTC(2100),
  })
  expect(set?.waivers.map(({ id }) => id)).toEqual(
    readFileSync(join(releases, file), 'utf8').match(/(?<=\bid: )[\w.-]+/g),
  )
})
