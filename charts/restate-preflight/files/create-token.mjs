// Runs before `serve`, and puts a token into its Secret unless there is one. A template cannot: without access to the cluster, as in
// Argo CD, it would create another token each time.
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { env } from 'node:process'

const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, SECRET_PATH: path } = env

const request = async (method, body) => {
  const response = await fetch(`https://${host.includes(':') ? `[${host}]` : host}:${port}${path}`, {
    method,
    body: JSON.stringify(body),
    headers: {
      authorization: `Bearer ${readFileSync(env.ACCOUNT_TOKEN_FILE, 'utf8')}`,
      'content-type': 'application/merge-patch+json',
    },
    signal: AbortSignal.timeout(30_000),
  })
  // With 409, another replica came first.
  if (response.ok || response.status === 409) return response.json()
  throw new Error(`Cannot create the token of serve. Kubernetes answered: ${await response.text()}`)
}

const { data, metadata } = await request('GET')
if (!data?.token)
  await request('PATCH', {
    metadata: { resourceVersion: metadata.resourceVersion },
    stringData: { token: randomBytes(24).toString('hex') },
  })
