import { expect, it } from 'vitest'
import type { AdminClient } from './admin-client.ts'
import { readRegistryViews } from './registry-views.ts'

/** `answer` gives the number of deployments that a connection sees, or throws. */
const read = async (answer: (connection: number, elapsedMs: number) => number) => {
  let connection = 0
  let elapsedMs = 0
  const queryOnNewConnection = async () => {
    const deployments = answer(connection++, elapsedMs)
    return [{ deployments, ...(deployments > 0 && { newest: `dp_${deployments}` }) }]
  }
  const views = await readRegistryViews(
    { queryOnNewConnection } as unknown as AdminClient,
    AbortSignal.any([]),
    async (ms) => void (elapsedMs += ms),
  )
  return views.map(({ deployments }) => deployments).sort()
}

const refuse = (): never => {
  throw new Error('HTTP 429')
}

it.each<readonly [string, (connection: number) => number, readonly number[]]>([
  ['one server', () => 3, [3]],
  ['one server without deployments', () => 0, [0]],
  ['a registration between two connections', (index) => (index < 2 ? 3 : 4), [4]],
  ['a proxy that refuses most connections', (index) => (index === 1 ? 3 : refuse()), [3]],
  ['two servers in turn', (index) => 1 + (index % 2), [1, 2]],
  ['a server with deployments that the first connections miss', (index) => Number(index % 7 === 6), [0, 1]],
])('sees %s', async (_, answer, expected) => {
  expect(await read(answer)).toEqual(expected)
})

it.each([100, 2_000, 10_000])('sees one registry if a node learns of a change %i ms later', async (lagMs) => {
  const seen = (before: number, after: number) =>
    read((index, elapsedMs) => (index % 2 === 0 || elapsedMs >= lagMs ? after : before))
  expect([await seen(3, 4), await seen(0, 1), await seen(4, 3)]).toEqual([[4], [1], [3]])
})

it('sees two servers although one of them gets a registration meanwhile', async () => {
  const views = await read((index, elapsedMs) => (index % 2 === 0 ? 1 : elapsedMs < 2_000 ? 5 : 6))
  expect(views).toEqual([1, 6])
})

it('sees one registry while registrations go on', async () => {
  expect(await read((index) => 1 + Math.floor(index / 3))).toHaveLength(1)
})

it('fails if no connection gets an answer', () => expect(read(refuse)).rejects.toThrow('HTTP 429'))
