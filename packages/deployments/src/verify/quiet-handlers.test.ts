import { lifecycleOf } from '@restate-preflight/core/host'
import { type Behavior, calls } from '@restate-preflight/engine/test/traffic'
import { expect, it } from 'vitest'
import { old, released, verified } from '../../test/releases.ts'

const signs: Readonly<Record<string, Behavior>> = {
  E: { error: '[500] no price' },
  S: { takes: 8 },
  H: { takes: Infinity },
  R: { takes: Infinity, open: 'retrying' },
}
const good = (count: number) => '.'.repeat(count)

/** One sign for each call, two seconds apart. A dot succeeds at once. */
const drawn = (picture: string, from = 0) =>
  calls(picture.length, [from, from + 2 * picture.length], (index) => signs[picture[index]!] ?? {})

const checked = (picture: string) =>
  lifecycleOf(released({ calls: [drawn(picture)], ageSeconds: 2 * picture.length }).build())

it.for([
  `${good(13)}SSS.S${good(20)}${'HH.H.'.repeat(8)}`,
  `${good(26)}SSS..SSS${good(41)}${'.H..H...H.'.repeat(8)}`,
  `${good(25)}EE.E.EE.E${good(36)}${'.E..E...E.'.repeat(8)}`,
])('finds an outage after a short incident: %s', (picture) => {
  expect(checked(picture).outages).toMatchObject([{ hasLasted: true }])
})

it.for(['RRRRRRRRRR.', 'RRRRRRRR......', 'HHHHHHHHHH..', 'SSSSSSSSSS.S'])(
  'doubts a recovery while calls are still affected: %s',
  (picture) => {
    expect(checked(good(40) + picture)).toMatchObject({ outages: [], doubts: [{ handler: 'add' }] })
  },
)

it.for([`RRRRRRRRRR${good(20)}`, `SSSSSSSSSS${good(5)}`])('accepts a recovery: %s', (picture) => {
  const { outages, doubts = [] } = checked(good(40) + picture)
  expect([...outages, ...doubts]).toEqual([])
})

it('doubts new hangs, although the first calls hang too', () => {
  expect(checked(`${'H'.repeat(100)}${good(100)}H.H.H${good(20)}`).doubts).toMatchObject([
    { because: 'new-delay' },
  ])
})

it('does not let a short incident excuse the slow calls of a release', async () => {
  const all = [drawn(`${good(13)}SS.SS${good(20)}`, -76), drawn('..S......S...S......S...')]
  expect((await verified([released({ calls: all, ageSeconds: 48 })], { forMs: 0 })).rule).toBe('undecided')
})

it('does not pass a release while its first calls hang', async () => {
  const cluster = released({ calls: [old(200), drawn(`HHHHHHHH${good(40)}`)], ageSeconds: 96 })
  expect((await verified([cluster], { forMs: 0 })).rule).toBe('undecided')
})
