import { createServer } from 'node:http'
import { expect, it } from 'vitest'
import { listenAt, webhookListener } from './endpoints.ts'

const request = { uid: '1', operation: 'DELETE', resource: { resource: 'pods' }, userInfo: {} }
const review = JSON.stringify({ apiVersion: 'admission.k8s.io/v1', request })

it.each([
  ['a review', '/validate', review, 200],
  ['a review at a secret path', '/validate/secret', review, 200],
  ['other text', '/validate', '{', 400],
  ['JSON that would take too much memory', '/validate', '['.repeat(2e6), 413],
])('the status for %s', async (_, path, body, status) => {
  const listener = webhookListener(async () => ({ isAllowed: true, warning: null }))
  await using server = await listenAt(createServer(listener), { host: '127.0.0.1', port: 0 })
  const response = await fetch(`http://${server.address}${path}`, { method: 'POST', body })
  await response.text()
  expect(response.status).toBe(status)
})
