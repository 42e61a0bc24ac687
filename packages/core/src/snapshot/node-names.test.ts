import { describe, expect, it } from 'vitest'
import { nodeNames } from './node-names.ts'

const name = nodeNames([
  { key: 'N1', name: 'n2' },
  { key: 'N2', name: 'n1' },
  { key: 'N4', name: null },
  { key: 'http://10.0.0.5:5122', name: null },
])

describe('nodeNames', () => {
  it.each([
    ['an id', 'N2', 'n1 (N2)'],
    ['an id with its generation', 'N2:3', 'n1 (N2:3)'],
    ['a plain id', 1, 'n2 (N1)'],
    ['the plain id of an unknown node', 3, 'N3'],
  ])('names %s', (_, text, named) => {
    expect(name(text)).toBe(named)
  })

  it.each([
    ['an unknown node', 'N3'],
    ['a node without a name', 'N4'],
    ['a node that is known by its address', 'http://10.0.0.5:5122'],
    ['a sentence', 'N2 is down'],
    ['a longer id', 'N21'],
    ['a node that is already named', name('N2')],
  ])('leaves %s as it is', (_, text) => {
    expect(name(text)).toBe(text)
  })

  it('returns only the ID if the name is the same', () => {
    expect(nodeNames([{ key: 'N1', name: 'N1' }])('N1')).toBe('N1')
  })
})
