import { facts, nodeNames } from '@restate-preflight/core'
import {
  compare,
  compareContents,
  type ComparedRun,
  contentsOfSnapshot,
  type Report,
} from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import {
  diffPretty,
  metadataDiffPretty,
  metadataListPretty,
  metadataVersionsPretty,
  statusPretty,
  waitPretty,
} from '../src/index.ts'
import { swapped } from './formats/reports.ts'
import { diff, list, versions } from './metadata-reports.ts'
import { reportOf } from './scenarios.ts'
import { late, step } from './wait-reports.ts'

const names = ['n2', 'n1', 'n3']
const { nodes } = swapped().cluster
const metadataNodes = nodes.map(({ id, name, address }) => ({ key: id, name, address }))

const side = (name: string, report: Report): ComparedRun => ({ name, kind: 'report', report, contents: null })

const withStorage = (storageState: 'read-write' | 'data-loss') =>
  contentsOfSnapshot(
    clusterBuilder({ names })
      .change(facts.nodesConfiguration, (known) => ({
        ...known,
        nodes: known.nodes.map((node) => (node.id === 2 ? { ...node, storageState } : node)),
      }))
      .build(),
  )

/** Everything about a cluster in which N2 is called n1, and N1 is called n2. */
const pages: Readonly<Record<string, string>> = {
  'status --metadata': statusPretty(
    { ...swapped(), cluster: { ...swapped().cluster, store: { nodes: [] } } },
    { verbose: true },
  ),
  diff: diffPretty(
    compare(
      side('before', reportOf({ snapshot: clusterBuilder({ names, addresses: 3 }).build() })),
      side('after', swapped()),
    ),
  ),
  wait: waitPretty(
    {
      ...late,
      reason: '',
      cluster: { ...late.cluster, nodes, nextSteps: [] },
      timeline: [step({ waitsFor: ['n1 (N2) to join'], nodes: { N1: 'serving', N2: 'joining' } })],
    },
    { verbose: true },
  ),
  'metadata versions': metadataVersionsPretty({ ...versions, nodes: metadataNodes }),
  'metadata diff': metadataDiffPretty({
    ...diff,
    after: 'the store',
    nodes: metadataNodes,
    changes: compareContents(
      { contents: withStorage('read-write') },
      { contents: withStorage('data-loss') },
      nodeNames(metadataNodes),
    ),
    unread: [],
  }),
  'metadata list': metadataListPretty({
    ...list,
    keys: [{ ...list.keys[0]!, reading: { ...list.keys[0]!.reading, node: metadataNodes[1]! } }],
  }),
}

describe('a node whose name does not match its ID', () => {
  it.each(Object.entries(pages))('is shown by its name and its ID: %s', (_, page) => {
    expect(page).toContain('n1 (N2')
    expect(page.replaceAll(/n2 \(N1|n1 \(N2|n3 \(N3/g, '')).not.toMatch(/\bN\d/)
  })
})
