import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { type ClusterBuilder, deployment } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { segment, withChain, withVersion } from '../test/chains.ts'
import { after } from '../test/compared.ts'
import { storedAt } from '../test/deployed.ts'
import { aged, runs } from '../test/runs.ts'
import { epoch } from '../test/values.ts'

const [a, b] = [segment(0, 1), segment(1, 10)]
const compare = (...all: readonly (ClusterBuilder | Snapshot)[]) =>
  valueOf(runs(...all), facts.earlierSnapshot)

const withStored = (
  builder: ClusterBuilder,
  bodyVersion: number | null,
  key = 'bifrost_config',
): ClusterBuilder =>
  builder.change(facts.stored, (stored) => stored && { ...stored, version: bodyVersion, bodyVersion }, key)

describe('after all nodes have started', () => {
  const good = () => withChain(10, a, b)
  const restored = () => aged(withChain(9, a), 60)

  it('nothing is lost if the values are the same', () => {
    expect(compare(good(), aged(good(), 60))?.setbacks).toEqual([])
  })

  it('an older value is one loss, and no edit remains', () => {
    expect(compare(good(), restored())).toMatchObject({
      setbacks: [{ fallen: [{ key: 'bifrost_config', before: 10, after: 9 }], edited: [] }],
      edits: [],
    })
  })

  it('an epoch comes last among the lost keys', () => {
    const before = withStored(good(), 99, 'pp_epoch_0').set(facts.stored, storedAt(3), 'schema_registry')
    const fallen = compare(before, restored().set(facts.stored, null, 'schema_registry'))?.setbacks?.[0]
      ?.fallen
    expect(fallen?.map(({ key }) => key)).toEqual(['bifrost_config', 'schema_registry', 'pp_epoch_0'])
  })

  it('a lower epoch is a loss, also after a run that could not decode it', () => {
    const lower = () => aged(epoch(9, '8'), 60)
    expect(
      compare(epoch(8, '9'), epoch(9, '8'), lower().lose(facts.epoch, '0'), lower())?.setbacks,
    ).toHaveLength(1)
  })

  it.for([facts.logs, facts.nodesConfiguration])('an edit stays while $id cannot be read', (fact) => {
    expect(compare(good(), withChain(11, a), aged(withChain(11, a), 60).lose(fact))).toMatchObject({
      setbacks: [],
      edits: [{ key: 'bifrost_config' }],
    })
  })

  it.for([
    ['an outdated cache', withStored(restored(), 10)],
    ['a value without a readable version', withStored(aged(good(), 60), null)],
  ] as const)('%s is not a loss', ([, later]) => {
    expect(compare(good(), later)?.setbacks).toEqual([])
  })

  it('deployments are only lost if they could be read', () => {
    const findLost = (later: ClusterBuilder) =>
      compare(good().set(facts.deployments, [deployment()]), later)?.setbacks?.[0]?.deployments
    expect(findLost(restored().set(facts.deployments, []))).toHaveLength(1)
    expect(findLost(restored().lose(facts.deployments))).toEqual([])
  })

  it('a lost deployment has no secret that an earlier release has recorded', () => {
    const address = 'http://cart:9080/inv3nt3dT0k3nF0rT3sts0nly/'
    const earlier = good().set(facts.deployments, [deployment({ address })])
    const compared = compare(earlier, restored().set(facts.deployments, []))
    expect(compared?.setbacks?.[0]?.deployments[0]?.address).toMatch(/^http:\/\/cart:9080\/\*{3}\w{8}\/$/)
  })
})

describe('a lower version that was recorded without processes', () => {
  const lower = () => withVersion('bifrost_config', 6)
  const cached = lower().change(
    facts.ident,
    (ident) => ({ ...ident, cachedVersions: { ...ident.cachedVersions, logs: 9 } }),
    'N3',
  )

  it.for([
    ['no node has the earlier one', 1, lower()],
    ['one node still has the earlier one', 0, cached],
    ['one node does not answer', 0, lower().lose(facts.ident, 'N3')],
  ] as const)('if %s, counts as %i restores', ([, count, later]) => {
    const metadata = { versions: { bifrost_config: 9 }, features: null, policies: {} }
    expect(
      compare(after(withVersion('bifrost_config', 9), lower(), { metadata }), later)?.setbacks,
    ).toHaveLength(count)
  })
})

it('does not take a lower version for a restore if no process was seen with the earlier one', () => {
  const unseen = ['N1', 'N2', 'N3'].reduce(
    (own, node) => own.lose(facts.clusterState, node).lose(facts.ident, node),
    withVersion('pp_epoch_0', 9),
  )
  expect(compare(unseen, withVersion('pp_epoch_0', 6))?.setbacks).toEqual([])
})

it('does not take a lower epoch for a restore because no cache has it', () => {
  const lower = () => withVersion('pp_epoch_0', 6)
  const metadata = { versions: { pp_epoch_0: 9 }, features: null, policies: {} }
  expect(compare(after(withVersion('pp_epoch_0', 9), lower(), { metadata }), lower())?.setbacks).toEqual([])
})

it('keeps an edit that the running nodes have seen beside a restore that was recorded without processes', () => {
  const metadata = { versions: { bifrost_config: 99, pp_epoch_0: 8 }, features: null, policies: {} }
  const restored = after(withVersion('bifrost_config', 99), epoch(8, '9'), { metadata })
  expect(compare(restored, epoch(9, '8'))).toMatchObject({
    setbacks: [{ fallen: [{ key: 'bifrost_config' }], edited: [] }],
    edits: [{ key: 'pp_epoch_0' }],
  })
})
