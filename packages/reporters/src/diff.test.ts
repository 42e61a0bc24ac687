import type { DiffReport } from '@restate-preflight/engine'
import { expect, it } from 'vitest'
import { diffMarkdown, diffPretty } from './diff.ts'

const side = {
  name: 'run 1',
  kind: 'report',
  takenAt: '2027-01-02T03:00:00Z',
  cluster: { name: 'restate', fingerprint: '1' },
  verdict: 'ok',
  grade: 'A',
} as const
const period = {
  since: '2027-01-01T08:00:00Z',
  until: '2027-01-08T08:00:00Z',
  isWatched: true,
  unwatched: [],
}
const week: DiffReport = {
  schemaVersion: '2.0.0',
  before: side,
  after: side,
  sameCluster: true,
  nodes: [],
  differences: [],
  lines: [1, 2, 3, 4, 5].map((number) => ({
    kind: 'release',
    outcome: 'changed',
    text: `release ${number}`,
  })),
  routineChanges: 0,
  outages: [],
  cluster: 'staging',
  period,
  omitted: 0,
  notCompared: [],
}

it('keeps the latest releases of a short list, and has the name of the configuration', () => {
  const text = diffMarkdown(week, { isBrief: true })
  expect(text.match(/release \d/g)).toEqual(['release 4', 'release 5'])
  expect(text).toMatch(/^### Changes of staging$/m)
})

it('claims nothing about a time without runs', () => {
  const text = diffPretty({ ...week, lines: [], period: { ...period, isWatched: false } })
  expect(text).toContain('No run was recorded in this time')
  expect(text).not.toMatch(/no differences|none recorded|Grade/)
})
