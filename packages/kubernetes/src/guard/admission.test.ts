import { expect, it } from 'vitest'
import { settings } from '../../test/guard-objects.ts'
import { deadlineFor, requestIn } from './admission.ts'
import { attemptIn } from './change.ts'

it.each([
  ['30s', 28_000],
  ['10s', 8_000],
  ['1s', 500],
  ['999s', 28_000],
  ['soon', 8_000],
  [undefined, 8_000],
])('with the timeout %s, a decision has %d ms', (timeout, ms) => {
  expect(deadlineFor(timeout)).toBe(ms)
})

it.each([null, {}, { apiVersion: 'admission.k8s.io/v1beta1', request: {} }])('%j is refused', (body) => {
  expect(() => requestIn(body)).toThrow(expect.objectContaining({ code: 'RP1274' }))
})

const deletion = { operation: 'DELETE', resource: { resource: 'pods' }, name: 'restate-0' }
const eviction = { ...deletion, operation: 'CREATE', subResource: 'eviction' }
const update = (before: object, after: object) => ({
  operation: 'UPDATE',
  resource: { resource: 'statefulsets' },
  name: 'restate',
  oldObject: { spec: before },
  object: { spec: after },
})

it.each<[string, object, object | null]>([
  ['a deletion', deletion, { operation: 'deletion', name: 'restate-0', isDryRun: false }],
  [
    'a pod of a collection',
    { ...deletion, name: undefined, oldObject: { metadata: { name: 'restate-2' } } },
    { name: 'restate-2' },
  ],
  ['a dry run', { ...deletion, dryRun: true }, { isDryRun: true }],
  [
    'a dry run of a drain',
    { ...eviction, object: { deleteOptions: { dryRun: ['All'] } } },
    { operation: 'eviction', isDryRun: true },
  ],
  ['a pod with a similar name', { ...deletion, name: 'restate-preflight-0' }, null],
  ['another namespace', { ...deletion, namespace: 'other' }, null],
  ['fewer replicas', update({ replicas: 3 }, { replicas: 2 }), { operation: 'scale-down' }],
  ['a scale to 0', { ...update({ replicas: 3 }, {}), subResource: 'scale' }, { operation: 'scale-down' }],
  [
    'a later first ordinal',
    update({ replicas: 3 }, { replicas: 3, ordinals: { start: 1 } }),
    { operation: 'scale-down' },
  ],
  ['more replicas', update({ replicas: 3 }, { replicas: 4 }), null],
  ['another image', update({ replicas: 3 }, { replicas: 3 }), null],
  ['another StatefulSet', { ...update({ replicas: 3 }, { replicas: 2 }), name: 'cart' }, null],
])('the attempt in %s', (_, fields, expected) => {
  const request = { uid: '1', namespace: 'shop', userInfo: {}, ...fields }
  const attempt = attemptIn(requestIn({ apiVersion: 'admission.k8s.io/v1', request }), settings)
  expect(attempt).toEqual(expected === null ? null : expect.objectContaining(expected))
})
