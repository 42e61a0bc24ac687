import { facts } from '@restate-preflight/core'
import type { LogletCopy } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { brokenLogLinksIn } from './broken-log-links.ts'

type Copy = readonly [tail: number, globalTail: number, silentSeconds?: number] | null

/** N1 is the sequencer of the only log, which needs two of N1, N2 and N3. Null is a log server that does not list the loglet. */
const withCopies = (...copies: readonly Copy[]): ClusterBuilder =>
  clusterBuilder({ partitions: 1 }).set(facts.logletTails, {
    copies: copies.flatMap((copy, index): readonly LogletCopy[] => {
      if (copy === null) return []
      const [tail, globalTail, silentSeconds = 1] = copy
      return [{ logId: 0, segment: 0, node: index + 1, tail, globalTail, isSealed: false, silentSeconds }]
    }),
    unanswered: [],
  })

/** The second snapshot is from 2 seconds later if `isConclusive` is false, and otherwise from 6. */
const derive = (first: ClusterBuilder, later?: ClusterBuilder, isConclusive = true) => {
  const others = later === undefined ? [] : [{ snapshot: later.build(), isConclusive }]
  const fact = brokenLogLinksIn(first.build(), others)
  return fact.status === 'collected' ? fact.value : fact.error.code
}

const cutOff = (servers: readonly string[], stalledLogs: readonly number[] = []) => [
  { sequencer: 'N1', servers, logs: [0], stalledLogs },
]

const behind = () => withCopies([46, 43], [46, 43], [25, 25])
const waiting = () => withCopies([47, 46], [46, 45], [46, 45])
const silent = () => withCopies([46, 46], [46, 46], [46, 46, 50])

describe('one snapshot', () => {
  it.each([
    ['an idle log', withCopies([46, 46], [46, 46], [46, 46, 22])],
    ['a log right after an append', withCopies([46, 45], [46, 45], [46, 45])],
    ['an idle log whose last record has skipped a server', withCopies([46, 46], [46, 46], [25, 46])],
    ['a log without records', withCopies([1, 1, 900], null, null)],
    ['a server that is down', silent().down('N3')],
    ['a sequencer that is down', silent().down('N1')],
    [
      'a server that has just started',
      withCopies([46, 45], [46, 45], null).change(
        facts.ident,
        (ident) => ({ ...ident, ageSeconds: 9 }),
        'N3',
      ),
    ],
    [
      'a server that the admin node could not ask',
      withCopies([46, 45], [46, 45], null).change(facts.logletTails, (tails) => ({
        ...tails,
        unanswered: [3],
      })),
    ],
    [
      'a loglet that is being sealed',
      silent().change(facts.logletTails, (tails) => ({
        ...tails,
        copies: tails.copies.map((copy) => ({ ...copy, isSealed: copy.node === 2 })),
      })),
    ],
    [
      'a sequencer that is configured to be silent for longer',
      silent().set(facts.settings, { 'bifrost.replicated-loglet.sequencer-inactivity-timeout': '5m' }, 'N1'),
    ],
  ])('shows no broken link for %s', (_, cluster) => {
    expect(derive(cluster)).toEqual([])
  })

  it.each([
    ['that has had no request for 45 seconds', silent(), cutOff(['N3'])],
    ['that has never had one', withCopies([46, 46], [46, 46], null), cutOff(['N3'])],
    ['that is needed because another one is down', silent().down('N2'), cutOff(['N3'], [0])],
    [
      'and its neighbour, without which the log is stalled',
      withCopies([47, 46], [46, 46, 50], [46, 46, 50]),
      cutOff(['N2', 'N3'], [0]),
    ],
  ])('shows a server %s', (_, cluster, links) => {
    expect(derive(cluster)).toEqual(links)
  })

  it('leaves a server that lacks records in doubt', () => {
    expect([derive(behind()), derive(waiting())]).toEqual(['RP6007', 'RP6007'])
  })

  it('has the error of the tails if they were not read', () => {
    expect(derive(clusterBuilder().forget(facts.logletTails))).toBe('RP6003')
  })
})

describe('a server that lacks records', () => {
  it('is cut off if it receives nothing while other records are committed', () => {
    expect(derive(behind(), withCopies([67, 66], [67, 66], [25, 25]))).toEqual(cutOff(['N3']))
  })

  it('is cut off although a follower keeps reading from it', () => {
    const [first, later] = [
      withCopies([46, 45], [46, 46], [25, 46]),
      withCopies([67, 66], [67, 67], [25, 67]),
    ]
    expect(derive(first, later)).toEqual(cutOff(['N3']))
  })

  it('stalls the log if an append keeps waiting for it', () => {
    expect(derive(waiting(), waiting())).toEqual(cutOff(['N2', 'N3'], [0]))
  })

  it('is busy as soon as it receives a record', () => {
    expect(derive(behind(), withCopies([67, 66], [67, 66], [50, 49]), false)).toEqual([])
  })

  it('stays in doubt for 6 seconds, and if the tails cannot be read again', () => {
    expect(derive(waiting(), waiting(), false)).toBe('RP6007')
    expect(derive(waiting(), waiting().lose(facts.logletTails))).toBe('RP6007')
  })

  it('was only skipped if nothing else is appended', () => {
    expect(derive(behind(), behind())).toEqual([])
  })

  it('does not stall the log if a server that is down may have the record', () => {
    expect(derive(waiting().down('N2'), waiting().down('N2'))).toEqual([])
  })
})
