import { expect, it } from 'vitest'
import { identifyingAddress } from './gateway.ts'

const addresses = ['http://restate-0.restate-cluster:5122']

it('tells clusters with the same addresses apart by context and namespace', () => {
  const places = [
    undefined,
    { context: 'eu/production', namespace: 'shop', statefulSet: 'restate' },
    { context: null, namespace: 'shop', statefulSet: null },
  ]
  expect(places.map((kubernetes) => identifyingAddress({ addresses, kubernetes }))).toEqual([
    addresses[0],
    'kubernetes://eu%2Fproduction/shop',
    'kubernetes://in-cluster/shop',
  ])
})
