import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { actionsFor, toErrorRecord } from '@restate-preflight/core/host'
import { expect, it, onTestFinished } from 'vitest'
import { openHttpClient } from '../src/collectors/http-client.ts'

/** A status, a status with its `Retry-After`, a connection that is closed, or no response. */
type Answer = number | readonly [status: number, retryAfter: string] | 'reset' | 'hang'

/** A catalog that gives these answers, and then repeats the last one. It also stands in for the Admin API. */
const openCatalog = async (...answers: readonly Answer[]) => {
  const askedAt: number[] = []
  const server = createServer((request, response) => {
    const answer = answers[askedAt.length] ?? answers.at(-1) ?? 200
    askedAt.push(performance.now())
    if (answer === 'hang') return
    if (answer === 'reset') return void request.socket.destroy()
    const [status, retryAfter] = typeof answer === 'number' ? [answer] : answer
    response
      .writeHead(status, retryAfter === undefined ? {} : { 'retry-after': retryAfter })
      .end('{"rows":[1]}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const http = openHttpClient({
    fact: 'acme.catalog',
    admin: { url, endpoint: async () => ({ url }) },
    signal: new AbortController().signal,
  })
  onTestFinished(async () => {
    await http[Symbol.asyncDispose]()
    server.close().closeAllConnections()
  })
  return { url, askedAt, client: http.client }
}

const adviceOf = (error: unknown): string =>
  actionsFor(toErrorRecord(error))
    .map(({ text }) => text)
    .join(' ')

it.each<Answer>([503, 502, 500, 429, 'reset'])('repeats a request after a single %s', async (answer) => {
  const { url, client } = await openCatalog(answer, 200, answer, 200)
  expect(await client.json(url)).toEqual({ rows: [1] })
  expect(await client.get(url)).toMatchObject({ status: 200 })
})

it.each<Answer>(['hang', 'reset'])('keeps the status 504 if its repetitions end in a %s', async (answer) => {
  const { url, client } = await openCatalog(504, answer)
  expect(await client.get(url, { timeoutMs: 2_000 })).toMatchObject({ status: 504 })
})

it('repeats a query of the Admin API, unless Restate refuses it', async () => {
  const { client, askedAt } = await openCatalog(503, 200, 500)
  expect(await client.sql('SELECT 1')).toEqual([1])
  await expect(client.sql('SELECT nope')).rejects.toThrow()
  expect(askedAt).toHaveLength(3)
})

it('waits for as long as Retry-After asks', async () => {
  const { url, client, askedAt } = await openCatalog([503, '1'], 200)
  await client.json(url, { timeoutMs: 30_000 })
  const [first = 0, second = 0] = askedAt
  expect(second - first).toBeGreaterThan(990)
})

it('does not ask again if Retry-After ends after the deadline', async () => {
  const { url, client, askedAt } = await openCatalog([429, '30'], 200)
  await expect(client.json(url)).rejects.toThrow('status 429: the service asks to wait for 30')
  await expect(client.json(`${url}/other`)).rejects.toThrow('asks to wait')
  expect(askedAt).toHaveLength(1)
})

it.each([
  [503, 4, /^Try again later/],
  [429, 4, /rate limit/],
  [404, 1, /^Check the address/],
  [400, 1, /^Check the parameters/],
  [401, 1, /^Check the credentials/],
])('gives up on the status %i after %i requests, with advice that fits', async (status, requests, advice) => {
  const { url, client, askedAt } = await openCatalog(status)
  expect(await client.json(url, { timeoutMs: 30_000 }).catch(adviceOf)).toMatch(advice)
  expect(askedAt).toHaveLength(requests)
})
