import { readlinkSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { withHost } from '../src/hosts-file.ts'
import { binary, fixture } from '../src/preflight.ts'

const env = { PATH: `${process.env['PATH']}:/usr/sbin:/sbin`, FORCE_COLOR: undefined, NO_COLOR: '1' }
const inOwnNetwork = ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh']
const [unshare, ...isolated] = [
  ...(await withHost('201k0.env.eu.restate.cloud tunnel.eu.restate.cloud', ['http://127.0.0.1'])),
  ...inOwnNetwork,
]

const tried = await execa(unshare, [...isolated, 'true'], { env, reject: false })
const skipped = tried.failed && process.env['CI'] !== 'true' ? ' (skipped: needs unshare and ip)' : ''

// Skipped only if there can be no network namespace, which the title shows, and never with CI=true.
it.skipIf(skipped !== '')(`Restate understands --gcp-* and --tunnel-name${skipped}`, async () => {
  const program = fileURLToPath(new URL('../src/cloud-flags.ts', import.meta.url))
  const node = [process.execPath, '--conditions=@restate-preflight/source']
  const args = [binary(), fixture(''), readlinkSync('/proc/self/ns/net')]
  const { stdout } = await execa(unshare, [...isolated, ...node, program, ...args], { env })
  const no = (because: string, detail: string, step: string) => ({
    exitCode: 5,
    because: expect.stringContaining(because) as string,
    blockers: [{ details: [expect.stringContaining(detail)] }],
    nextSteps: [{ text: expect.stringContaining(step) as string }],
  })
  expect(JSON.parse(stdout)).toMatchObject({
    audience: { exitCode: 0 },
    otherAudience: no('the endpoint denies Restate access', '403', '--gcp-audience'),
    noToken: no('Restate cannot get an ID token from Google', "audience 'refused'", 'credentials'),
    impersonation: no('Restate cannot get an ID token from Google', 'cart@example.com', 'credentials'),
    ownHeader: no('Restate refuses this deployment', 'X-Serverless-Authorization', 'flags'),
    tunnel: { exitCode: 0 },
    otherTunnel: no('Restate cannot reach the endpoint', '503', 'tunnel'),
  })
})
