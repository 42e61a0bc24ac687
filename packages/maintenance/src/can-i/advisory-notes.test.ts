import { defineCheck, facts } from '@restate-preflight/core'
import { sourceOf } from '@restate-preflight/engine/test/runs'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { withAdvisoryNotes } from './advisory-notes.ts'

const check = defineCheck({
  id: 'acme/no-open-calls',
  should: 'no calls are open',
  facts: { invocations: facts.invocations },
  run: () => undefined,
})

it.each([
  ['only a note', true, 'if-few'],
  ['the answer', false, undefined],
])('limits the scan of the calls unless more than a note depends on it: %s', async (_, isAdvisory, calls) => {
  const { source, requests } = sourceOf(clusterBuilder())
  const planned = { check, required: false, options: {}, ...(isAdvisory && { advisory: true as const }) }
  await withAdvisoryNotes(source, [planned]).source.collect({
    needs: new Set(),
    signal: new AbortController().signal,
  })
  expect(requests.map((request) => request.calls)).toEqual([calls])
})
