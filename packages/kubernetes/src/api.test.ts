import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import { openKubernetes } from './api.ts'

// The tests also run in a terminal.
vi.mock('node:tty', () => ({ isatty: () => false }))

const folder = mkdtempSync(join(tmpdir(), 'preflight-api-'))
afterAll(() => rmSync(folder, { recursive: true }))
const server = createServer(({ headers }, response) =>
  response.end(JSON.stringify(headers.authorization ?? null)),
)
await once(server.listen(0, '127.0.0.1'), 'listening')
afterAll(() => server.close())
afterEach(() => vi.restoreAllMocks())

/** Returns the header `Authorization` of a request. */
const ask = (cluster: object, user?: object, timeoutMs = 60_000) => {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const config = {
    clusters: [{ name: 'own', cluster: { server: url, ...cluster } }],
    users: [{ name: 'own', user }],
    contexts: [{ name: 'own', context: { cluster: 'own', user: user && 'own' } }],
    'current-context': 'own',
  }
  writeFileSync(join(folder, 'config'), JSON.stringify(config))
  const api = openKubernetes({ env: { KUBECONFIG: join(folder, 'config') }, timeoutMs })
  return api.request({ verb: 'list', resource: 'pods' })
}
const askWith = (exec: object, timeoutMs?: number) =>
  ask({ 'insecure-skip-tls-verify': true }, { exec }, timeoutMs)
const script = (code: string) => ({ command: 'sh', args: ['-c', code] })

describe('a context for kubectl proxy', () => {
  it('works without a user, and sends no credentials over HTTP', async () => {
    expect(await ask({})).toBeNull()
    expect(await ask({}, { token: 'secret' })).toBeNull()
  })
})

describe('a login program', () => {
  it('shows its messages, and runs once for all requests', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const runs = join(folder, 'runs')
    const program = script(
      `echo "$KUBERNETES_EXEC_INFO" >> ${runs}; printf 'Open the link' >&2; echo '{"status": {"token": "own"}}'`,
    )
    expect(await Promise.all([askWith(program), askWith(program)])).toEqual(['Bearer own', 'Bearer own'])
    expect(write.mock.calls).toEqual([['Open the link']])
    expect(JSON.parse(readFileSync(runs, 'utf8'))).toMatchObject({ spec: { interactive: false } })
  })

  it('runs again when its token has expired', async () => {
    const program = script(
      `echo '{"status": {"token": "'$$'", "expirationTimestamp": "2020-01-01T00:00:00Z"}}'`,
    )
    expect(await askWith(program)).not.toBe(await askWith(program))
  })

  it.each([
    [script('echo expired >&2; exit 7'), 'sh failed with exit code 7: expired.'],
    [script('echo secret'), 'sh did not print an ExecCredential.'],
    [{ ...script('true'), interactiveMode: 'Always' }, 'sh needs a terminal.'],
    [{ command: 'no-such-login', installHint: 'Install it.' }, 'could not be started (ENOENT): Install it.'],
  ])('names the cause if %j fails', async (program, cause) => {
    vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    await expect(askWith(program)).rejects.toMatchObject({
      code: 'RP2502',
      message: expect.stringContaining(cause),
    })
  })

  it('is ended if it waits without a terminal', async () => {
    await expect(askWith(script('exec sleep 600'), 50)).rejects.toThrow('sh did not finish within 0.05 s')
  })
})
