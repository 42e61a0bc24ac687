import { type Finding, facts, valueOf } from '@restate-preflight/core'
import { markReportedLosses, withEarlierSnapshot } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { clusterBuilder } from '../src/index.ts'

type Results = Parameters<typeof markReportedLosses>[1]

const editCheck = 'consistency/metadata-not-edited'
const fallCheck = 'consistency/versions-never-fall'
const checks = [
  { id: editCheck, reportsLosses: { 'went-back': 'edits', 'unknown-change': 'edits' } },
  { id: fallCheck, reportsLosses: { 'went-back': 'versions' } },
] as const

const finding = (check: string, message: string, confirmation: Finding['confirmation'] = 'confirmed') => ({
  findings: [{ check, message, confirmation }],
})
const outcomes = (ofEditCheck: string) => ({
  checks: [
    { id: 'health/node-alive', outcome: 'pass' },
    { id: editCheck, outcome: ofEditCheck },
  ],
})

const edit = { fallen: [] }
const restore = { fallen: ['nodes_config'] }

it.each<[string, readonly object[], Partial<Results>, boolean]>([
  ['a version has fallen', [restore], finding(fallCheck, 'went-back'), true],
  ['that finding was transient', [restore], finding(fallCheck, 'went-back', 'transient'), false],
  ['a value went back', [edit], finding(editCheck, 'went-back'), true],
  ['a change is unknown', [edit], finding(editCheck, 'unknown-change'), true],
  ['the configuration accepts an edit', [edit], outcomes('pass'), true],
  ['the check of edits had no result', [edit], outcomes('unknown'), false],
  ['it accepts an edit, but there was a restore too', [edit, restore], outcomes('pass'), false],
])('notes whether a run has reported the setbacks if %s', (_, setbacks, results, isReported) => {
  const earlier = valueOf(
    withEarlierSnapshot(clusterBuilder().build(), clusterBuilder().build()),
    facts.earlierSnapshot,
  )
  const snapshot = clusterBuilder()
    .set(facts.earlierSnapshot, { ...earlier, setbacks } as NonNullable<typeof earlier>)
    .build()
  const marked = markReportedLosses(snapshot, { findings: [], checks: [], ...results }, checks)
  expect(valueOf(marked, facts.earlierSnapshot)?.reported).toEqual({
    setbacks: isReported,
    replaced: false,
    services: false,
  })
})
