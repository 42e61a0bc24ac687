import { Hono } from 'hono'
import { expect, it } from 'vitest'
import { restrictAccess } from './access.ts'

const statusOf = async (token: string, authorization: string): Promise<number> => {
  const app = new Hono().use(restrictAccess(token, false)).get('/', (context) => context.text('ok'))
  return (await app.request('http://localhost/', { headers: { authorization } })).status
}

it.each([
  ['p@ss!w0rd#x', 'Bearer p@ss!w0rd#x', 200],
  ['p@ss!w0rd#x', 'bearer  p@ss!w0rd#x', 200],
  ['two "words": a\\b', 'Bearer two "words": a\\b', 200],
  ['größe', `Bearer ${Buffer.from('größe').toString('latin1')}`, 200],
  ['a:b', `Basic ${btoa('any:a:b')}`, 200],
  ['p@ss!w0rd#x', 'Bearer p@ss!w0rd#', 401],
  ['p@ss!w0rd#x', 'Bearer', 401],
  ['p@ss!w0rd#x', 'p@ss!w0rd#x', 401],
])('with the token %s, the header %s gets the status %i', async (token, authorization, status) => {
  expect(await statusOf(token, authorization)).toBe(status)
})
