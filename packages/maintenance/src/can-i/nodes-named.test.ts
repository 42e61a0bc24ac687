import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { nodesNamed } from './nodes-named.ts'

/** Here, n2 is N3 and n3 is N2, as in real clusters. */
const snapshot = clusterBuilder({ names: ['n1', 'n3', 'n2'] })
  .change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => ({ ...node, location: node.id === 1 ? 'eu.a' : 'eu.b' })),
  }))
  .build()
const named = (...names: string[]) => nodesNamed(snapshot, { names, zone: undefined })

describe('nodesNamed', () => {
  it('takes the node with this name, not the one with the same number', () => {
    expect(named('n2')).toEqual({ nodes: new Set([3]), ambiguities: [] })
    expect(named('N1')).toEqual({ nodes: new Set([1]), ambiguities: [] })
  })

  it('warns if an ID looks like the name of another node', () => {
    expect(named('N2')).toEqual({
      nodes: new Set([2]),
      ambiguities: ['"N2" is the ID of n3 (N2). If you mean n2 (N3), write n2.'],
    })
  })

  it('warns if a name is the ID of another node', () => {
    expect(nodesNamed(clusterBuilder({ names: ['N2', 'b', 'c'] }).build(), { names: ['N2'] })).toEqual({
      nodes: new Set([1]),
      ambiguities: ['"N2" is the name of N2 (N1). If you mean b (N2), write b.'],
    })
  })

  it.each([[['n2,n3']], [['n2,', 'n3']], [['n2, n3,']]])('accepts the list %j', (words) => {
    expect(named(...words)).toEqual({ nodes: new Set([2, 3]), ambiguities: [] })
  })

  it('does not split a name that contains a comma', () => {
    const odd = clusterBuilder({ names: ['a', 'b', 'a,b'] }).build()
    expect(nodesNamed(odd, { names: ['a,b'] })).toMatchObject({ nodes: new Set([3]) })
  })

  it.each(['', ','])('does not take %j for a question about no node', (word) => {
    expect(named(word)).toEqual({
      problem: expect.stringContaining(`Unknown node "${word}".`),
      unknownNode: word,
    })
  })

  it('accepts addresses with and without scheme', () => {
    expect(named('127.0.0.1:5001', 'http://127.0.0.1:5003/')).toEqual({
      nodes: new Set([1, 3]),
      ambiguities: [],
    })
  })

  it('finds the nodes of a region and of a zone', () => {
    const inZone = (zone: string) => nodesNamed(snapshot, { names: [], zone })
    expect(inZone('eu')).toEqual({ nodes: new Set([1, 2, 3]), ambiguities: [] })
    expect(inZone('eu.b')).toEqual({ nodes: new Set([2, 3]), ambiguities: [] })
  })

  it('names the word that matches nothing', () => {
    expect(named('n1', 'n9')).toEqual({
      problem: 'Unknown node "n9". The nodes are n1, n2, n3.',
      unknownNode: 'n9',
    })
    expect(nodesNamed(snapshot, { names: [], zone: 'e' })).toEqual({
      problem: 'Unknown location "e". The locations are eu.a, eu.b.',
    })
  })

  it('quotes names that could be misread in a list', () => {
    const odd = clusterBuilder({ names: ['a b', 'c,d', 'e\nf'] }).build()
    expect(nodesNamed(odd, { names: ['x\ny'] })).toEqual({
      problem: String.raw`Unknown node "x\ny". The nodes are "a b", "c,d", "e\nf".`,
      unknownNode: 'x\ny',
    })
  })

  it('does not call nodes unknown if the configuration could not be read', () => {
    const unread = clusterBuilder().forget(facts.nodesConfiguration).build()
    expect(nodesNamed(unread, { names: ['n9'], zone: 'eu' })).toEqual({ nodes: new Set(), ambiguities: [] })
  })
})
