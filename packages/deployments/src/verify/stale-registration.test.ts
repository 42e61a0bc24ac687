import type { Manifest } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { cart, handlerOf, manifestOf } from '../../test/deployments.ts'
import { fresh, old, released, second, verified } from '../../test/releases.ts'
import type { VerifyInput } from './verify.ts'

const cartWith = (...handlers: readonly string[]): Manifest =>
  manifestOf(cart({ handlers: handlers.map((name) => handlerOf(name)) }))
const [registered, other] = [cartWith('add'), cartWith('add', 'refund')]

/** `offer` gives the answer of the endpoint to each read; null if it cannot be reached. */
const verifiedWith = (
  offer: (read: number) => Manifest | null,
  after = fresh(60),
  input: Partial<VerifyInput> = {},
) => {
  let reads = 0
  return verified([released({ calls: [old(60), after] })], {
    deployment: second.address,
    forMs: 60_000,
    readManifests: async () => {
      const offered = offer(reads++)
      return offered && { registered, offered }
    },
    ...input,
  })
}

it.each<[string, (read: number) => Manifest | null, number]>([
  ['offers what is registered', () => registered, 0],
  ['only has a newer SDK', () => ({ ...registered, sdk: 'restate-sdk-typescript/9.0.0' }), 0],
  [
    'only has another schema',
    () => manifestOf(cart({ handlers: [{ ...handlerOf('add'), input: { default: 'c0ffee' } }] })),
    0,
  ],
  ['cannot be reached', () => null, 0],
  ['cannot be reached after an old pod has answered', (read) => (read === 0 ? other : null), 0],
  ['has old pods for 50 seconds', (read) => (read < 100 ? other : registered), 0],
  ['keeps offering another handler', () => other, 3],
  ['differs, and loses one answer', (read) => (read === 3 ? null : other), 3],
])('judges an endpoint that %s', async (_, offer, exitCode) => {
  expect((await verifiedWith(offer)).exitCode).toBe(exitCode)
})

it('finds one new pod among ten after --for has ended', async () => {
  expect(
    (await verifiedWith((read) => (read === 9 ? registered : other), fresh(60), { forMs: 0 })).exitCode,
  ).toBe(0)
})

it('names the difference, and offers no rollback', async () => {
  const report = await verifiedWith(() => other)
  expect(report).toMatchObject({
    rule: 'stale-registration',
    because: 'the endpoint differs from what Restate has registered: Cart/refund is new',
    nextSteps: [{ command: `restate-preflight can-i register ${second.address} --force` }],
  })
  expect(report.rollback).toBeUndefined()
})

it('names the difference if the awaited registration does not come', async () => {
  expect(await verifiedWith(() => other, fresh(60), { waitMs: 2_000 })).toMatchObject({
    rule: 'not-registered',
    because: expect.stringContaining('Cart/refund is new'),
  })
})

it('does not delay a failure', async () => {
  expect(await verifiedWith(() => other, fresh(60, { error: '[500] no price' }))).toMatchObject({
    exitCode: 1,
    run: { durationMs: 0 },
  })
})
