import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import type { IngressCounts } from '@restate-preflight/core/model'
import { clusterBuilder, invocations, openCalls, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import type { ScopePart } from './examination.ts'
import { examineCalls } from './calls.ts'

const scopeWith = (requests: IngressCounts, waiting = 0): ScopePart => {
  const snapshot = clusterBuilder({ nodes: 1 })
    .set(facts.services, [service()])
    .set(facts.invocations, invocations(waiting === 0 ? [] : [openCalls({ count: waiting })]))
    .set(facts.settings, { 'ingress.request-size-limit': '1.0 KiB' }, 'N1')
    .change(facts.probes, (probes) => ({
      ...probes,
      ingresses: probes.ingresses.map((own) => ({ ...own, requests })),
    }))
    .build()
  return examineCalls({ snapshot, lifecycle: lifecycleOf(snapshot), checks: [] }).scope
}

it('names the size limit if no request has become a call', () => {
  expect(scopeWith({ admitted: 173, calls: 0 })).toMatchObject({
    isInDoubt: true,
    leftOut: expect.stringMatching(/^n1 \(N1\) has admitted 173 requests.* is only 1.0 KiB\.$/),
  })
})

it.each([
  ['the probes of a few runs', { admitted: 75, calls: 0 }, 0],
  ['callers that still wait', { admitted: 525, calls: 0 }, 500],
  ['bad clients next to good ones', { admitted: 500, calls: 20 }, 0],
])('says nothing about %s', (_, requests, waiting) => {
  expect(scopeWith(requests, waiting)).toEqual({ status: 'examined' })
})
