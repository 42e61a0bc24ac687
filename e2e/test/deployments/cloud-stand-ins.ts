/** Stand-ins on loopback for the cloud services that Restate contacts to reach an endpoint. Use them only in a network of their own. */
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { createAuthority } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { createEndpointHandler, service } from '@restatedev/restate-sdk'
import { createEndpointHandler as createLambdaHandler } from '@restatedev/restate-sdk/lambda'

const code = {
  services: [service({ name: 'Cart', handlers: { add: async () => undefined } })],
  logger: () => undefined,
}

export const serveCart = createEndpointHandler(code)

/** The only service account that may be impersonated. */
export const serviceAccount = 'shop@example.com'

export const tokenFor = (audience: string | null): string =>
  `e30.${Buffer.from(JSON.stringify({ aud: audience, exp: 4e9 })).toString('base64url')}.c2ln`

/** Starts the stand-ins, and returns the variables with which a server uses them. */
export const startStandIns = async (folder: string): Promise<Readonly<Record<string, string>>> => {
  const authority = createAuthority()
  const listenWithTls = async (host: string, port: number, answer: typeof answerAsIam): Promise<void> => {
    const certificate = authority.issue({ name: host, hosts: [host] })
    const server = createSecureServer({ ...certificate, allowHTTP1: true }, answer).unref()
    await once(server.listen(port, '127.0.0.1'), 'listening')
  }
  await listenWithTls('tunnel.eu.restate.cloud', 9080, answerAsTunnel)
  await listenWithTls('iamcredentials.googleapis.com', 443, answerAsIam)
  await writeFile(join(folder, 'stand-in-ca.pem'), authority.cert)
  return {
    SSL_CERT_FILE: join(folder, 'stand-in-ca.pem'),
    // In this network, the name leads to the stand-in.
    NO_PROXY: 'iamcredentials.googleapis.com',
    GCE_METADATA_HOST: await listen(googleMetadata),
    AWS_ENDPOINT_URL: `http://${await listen(aws)}`,
    AWS_REGION: 'eu-west-1',
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_EC2_METADATA_DISABLED: 'true',
  }
}

const answerAsTunnel = (request: Http2ServerRequest, response: Http2ServerResponse): void => {
  if (request.url.startsWith('/201k0/prod/http/cart/9080/')) serveCart(request, response)
  else response.writeHead(503).end()
}

const answerAsIam = (request: Http2ServerRequest, response: Http2ServerResponse): void => {
  if (request.url.includes(serviceAccount)) response.end(JSON.stringify({ token: tokenFor('cart') }))
  else response.writeHead(403).end('permission denied')
}

/** It has ID tokens for all audiences but one, and the access token that an impersonation needs. */
const googleMetadata = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost')
  const audience = searchParams.get('audience')
  if (pathname.endsWith('/identity') && audience !== 'refused') response.end(tokenFor(audience))
  else if (pathname.endsWith('/universe-domain')) response.end('googleapis.com')
  else if (pathname.endsWith('/token'))
    response.end(JSON.stringify({ access_token: 'test', expires_in: 3_600, token_type: 'Bearer' }))
  else response.writeHead(403).end('permission denied')
}).unref()

const assumedRole = `<AssumeRoleResponse><AssumeRoleResult><Credentials>
  <AccessKeyId>test</AccessKeyId><SecretAccessKey>test</SecretAccessKey><SessionToken>test</SessionToken>
  <Expiration>2099-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`

const runLambda = createLambdaHandler(code)

/** Lambda and STS. */
const aws = createServer((request, response) => {
  if (request.url?.endsWith('/invocations') !== true) return void response.end(assumedRole)
  void json(request)
    .then((event) => runLambda(event, { awsRequestId: 'test' }))
    .then((result) => response.end(JSON.stringify(result)))
}).unref()
