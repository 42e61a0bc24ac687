import { describe, expect, it } from 'vitest'
import type { Cause, Severity } from '@restate-preflight/core'
import type { Confirmation } from '@restate-preflight/core/host'
import { rootsIn, type Entry } from './fold.ts'

const about = (check: string, id = 'N1'): Cause => ({ check, target: { kind: 'node', id } })

const entry = (
  check: string,
  follows: readonly Cause[] = [],
  {
    id = 'N1',
    severity = 'high',
    confirmation = 'confirmed',
  }: { id?: string; severity?: Severity; confirmation?: Confirmation } = {},
): Entry => ({
  check,
  severity,
  confirmation,
  draft: {
    message: 'm',
    key: null,
    texts: { summary: 'm' },
    data: {},
    severity,
    targets: [{ kind: 'node', id }],
    magnitude: 1,
    evidence: [],
    follows,
  },
})

const rootOf = (wanted: Entry, others: readonly Entry[]): Entry | undefined =>
  rootsIn([wanted, ...others], ({ check, draft }) => `${check} ${draft.message}`)(wanted)[0]

describe('the root of a finding', () => {
  it('is undefined if it has no cause', () => {
    expect(rootOf(entry('a'), [entry('b')])).toBeUndefined()
  })

  it('is its cause', () => {
    const cause = entry('b')
    expect(rootOf(entry('a', [about('b')]), [cause])).toBe(cause)
  })

  it('is at the end of the chain', () => {
    const end = entry('c')
    expect(rootOf(entry('a', [about('b')]), [entry('b', [about('c')]), end])).toBe(end)
  })

  it('is the same for several targets of one kind', () => {
    const [first, second] = [entry('b'), entry('b', [], { id: 'N2' })]
    expect(rootOf(entry('a', [about('b'), about('b', 'N2')]), [first, second])).toBe(first)
  })

  it.each<readonly [string, readonly Cause[], readonly Entry[]]>([
    ['a cause is about another target', [about('b', 'N2')], [entry('b')]],
    ['one of its causes is not a finding', [about('b'), about('c')], [entry('b')]],
    ['its causes are of different kinds', [about('b'), about('c')], [entry('b'), entry('c')]],
    ['its cause was transient', [about('b')], [entry('b', [], { confirmation: 'transient' })]],
    ['its cause is an info', [about('b')], [entry('b', [], { severity: 'info' })]],
    ['its cause follows from it', [about('b')], [entry('b', [about('a')])]],
    ['one of its causes follows from it', [about('b'), about('c')], [entry('b', [about('a')]), entry('c')]],
    ['it is its own cause', [about('a')], []],
  ])('is undefined if %s', (_, follows, others) => {
    expect(rootOf(entry('a', follows), others)).toBeUndefined()
  })
})

describe('a node that keeps the cluster from settling', () => {
  const withDraft = (own: Entry, draft: Partial<Entry['draft']>): Entry => ({
    ...own,
    draft: { ...own.draft, ...draft },
  })
  const loop = withDraft(entry('loop'), { texts: { summary: 'm', unsettles: true } })

  it.each([
    ['explains a finding about it', entry('a'), loop],
    [
      'does not explain one that is also about another node',
      withDraft(entry('a'), { targets: [about('a').target, about('a', 'N2').target] }),
      undefined,
    ],
  ])('%s', (_, wanted, root) => {
    expect(rootOf(wanted, [loop])).toBe(root)
  })
})
