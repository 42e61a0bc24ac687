// @module-tag one-node
import { existsSync } from 'node:fs'
import {
  type Developer,
  developerAt,
  type LocalNode,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { type Context, service, TerminalError } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'

const resources = new AsyncDisposableStack()
let node: LocalNode
let developer: Developer

beforeAll(async () => {
  const cluster = resources.use(await startCluster({ nodes: 1 }))
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  node = cluster.node('n1')
  developer = developerAt(node)
})
afterAll(() => resources.disposeAsync())

const release = async (name: string, isBroken = false): Promise<string> => {
  const add = async (context: Context): Promise<void> => {
    await context.sleep(2_000)
    if (isBroken) throw new TerminalError('no price')
  }
  const endpoint = resources.use(await serveServices([service({ name, handlers: { add } })], node))
  await developer.register(endpoint)
  return endpoint.uri
}

/** Makes three calls, prints their statuses, and fails if a call does. */
const calling = (path: string): readonly string[] => [
  '--',
  process.execPath,
  '-e',
  `for (const _ of [1, 2, 3]) fetch(process.argv[1], { method: 'POST' }).then(({ ok, status }) => { console.log('status', status); if (!ok) process.exitCode = 7 })`,
  `${node.ingressUrl}/${path}`,
]

const verify = async (...args: readonly string[]) => {
  const { stdout, stderr, exitCode } = await preflight([
    'verify',
    '-o',
    'json',
    '--admin-url',
    node.adminUrl,
    ...args,
  ])
  return { ...(JSON.parse(stdout || '{}') as object), exitCode, stderr }
}

const having = (text: string): unknown => expect.stringContaining(text)

it('passes the first calls of a server after the overlap, follows them, and keeps stdout for the report', async () => {
  expect(await verify(await release('Cart'), '--overlap', '2s', ...calling('Cart/add/send'))).toMatchObject({
    exitCode: 0,
    because: 'Cart, revision 1, passed the smoke test',
    calls: 3,
    smokeTest: { status: 'succeeded', calls: 3 },
    stderr: having('status 202'),
  })
})

it('is inconclusive if the command makes no call', async () => {
  expect(await verify('--', 'true')).toMatchObject({ exitCode: 3, rule: 'smoke-test-without-calls' })
})

it('fails with the rollback if the command fails', async () => {
  expect(await verify(await release('Cart', true), ...calling('Cart/add'))).toMatchObject({
    exitCode: 1,
    nextSteps: [{ text: having('To roll back') }, { command: having('register --yes --force') }],
  })
})

it('exits with 2 if the command cannot start', async () => {
  await release('Idle')
  expect(await verify('--', './no-such-test')).toMatchObject({ exitCode: 2, stderr: having('RP1018') })
})

it.each([
  [['--', 'smoke.sh'], '-- ./smoke.sh'],
  [['--', 'npm run smoke'], 'Remove the quotes'],
  [['Idle', '--', 'not-installed'], 'command not found'],
])('exits with 2 for %j, and says how to write the command', async (args, text) => {
  const { exitCode, stderr } = await verify(...args)
  expect([exitCode, stderr.replaceAll(/\s+/g, ' ')]).toEqual([2, having(text)])
})

it('waits for a service after the dashes that is not registered yet', async () => {
  expect(await verify('--wait', '1s', '--', 'greeter')).toMatchObject({
    exitCode: 3,
    because: having('greeter'),
    stderr: having('If that is your smoke test'),
  })
})

it('runs a smoke test from its input, and refuses a shell without one', async () => {
  const args = ['verify', '--admin-url', node.adminUrl, '--', 'sh']
  expect(await preflight(args, { input: 'exit 7' })).toMatchObject({
    exitCode: 1,
    stdout: having('sh exited with 7'),
  })
  for (const line of ['"$0" "$@" -e < /dev/null', 'true | "$0" "$@"'])
    expect(await preflight(args, { within: ['sh', '-c', line] })).toMatchObject({
      exitCode: 2,
      stderr: having('it has no script'),
    })
})

// A surviving `sleep` would keep stderr open, and the test would time out.
it('stops a command that outlasts --for, with its children', async () => {
  expect(await verify('--for', '2s', '--', 'sh', '-c', 'sleep 900; true')).toMatchObject({
    exitCode: 3,
    smokeTest: { status: 'stopped' },
  })
})

it.each(['TERM', 'HUP'])(
  'stops the command at SIG%s, and does not take that for a failure',
  async (signal) => {
    expect(await verify('--', 'sh', '-c', `kill -${signal} $PPID; sleep 900; true`)).toMatchObject({
      exitCode: 143,
      result: 'inconclusive',
      smokeTest: { status: 'stopped' },
    })
  },
)

it('warns of too little traffic without a command', async () => {
  expect((await verify('--for', '10s')).stderr).toMatch(/^No calls from before .* -- \.\/smoke-test\n/)
})

it('takes a deployment after --, even if a program has its name', async () => {
  for (const word of [await release('false'), 'false', 'Idle'])
    expect(await verify('--for', '1s', '--', word)).toMatchObject({
      rule: 'too-few-calls',
      run: { minCalls: 20 },
    })
})

it('does not start the command after a signal', async () => {
  const env = { NODE_OPTIONS: `--require ${fixture('signal-at.cjs')}`, SIGNAL_AT: 'finding .*touch' }
  const trace = fixture('smoke-test-ran')
  const args = ['verify', await release('Late'), '--admin-url', node.adminUrl, '--', 'touch', trace]
  const { exitCode } = await preflight(args, { env })
  expect([exitCode, existsSync(trace)]).toEqual([143, false])
})
