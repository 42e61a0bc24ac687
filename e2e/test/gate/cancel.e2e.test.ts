// @module-tag commands
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { skippedFor, unshare, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { describe, expect, inject, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { binary, fixture } from '../../src/preflight.ts'
import { renewRecording } from '../../src/recordings.ts'

/** Cleans up for two seconds after its first signal. */
const deployment = `
process.on('SIGTERM', () => { console.log('SIGTERM'); setTimeout(() => process.exit(9), 2000) })
setTimeout(() => {}, 30000)
console.log('ready')`

/** Runs a gate in a process group of its own, signals `findTarget`, and returns the signals that its command has received. */
const cancel = async (
  [file = '', ...args]: readonly string[],
  findTarget: (pid: number) => number | Promise<number>,
): Promise<readonly string[]> => {
  const gate = ['gate', 'provisioning', '--from', renewRecording('healthy')]
  const job = execa(file, [...args, ...gate, '--', 'node', '-e', deployment], {
    cwd: inject('installation'),
    detached: true,
    reject: false,
  })
  let printed = ''
  job.stdout.on('data', (part: Buffer) => (printed += String(part)))
  await expect.poll(() => printed, eventually).toContain('ready')
  await delay(500)
  process.kill(await findTarget(job.pid!), 'SIGTERM')
  return (await job).stdout.split('\n').slice(1)
}

it.for([
  ['the group', 'bash', -1],
  ['the group', 'sh', -1],
  ['npx', 'bash', 1],
] as const)('under npx, a signal to %s arrives once with %s', async ([, shell, sign]) => {
  const npx = ['npx', '--offline', `--script-shell=${shell}`, 'restate-preflight']
  expect(await cancel(npx, (pid) => sign * pid)).toEqual(['SIGTERM'])
})

// Skipped only without namespaces, which the output shows, and never with CI=true.
it.skipIf(skippedFor(whyNoOwnNetwork())).for([
  ['the gate', 1],
  ['its group', -1],
] as const)('as process 1, a signal to %s arrives once', async ([, sign]) => {
  const container = [...unshare, 'unshare', '--pid', '--fork', 'setsid', binary()]
  const findGate = async (pid: number): Promise<number> =>
    sign * Number(await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8'))
  expect(await cancel(container, findGate)).toEqual(['SIGTERM'])
})

/** Like many libraries, it listens for signals and does not exit. */
const rules = `
import { stat } from 'node:fs/promises'
import { defineCheck, definePlugin, facts } from 'restate-preflight'
if (process.env.SIGNAL_AT === 'importing') process.on(process.env.SIGNAL, () => {})
reach('importing')
await stat('.')
export default definePlugin('acme', [defineCheck({
  id: 'acme/rule', should: 'the rule holds', settleMs: 0, severity: 'high', facts: { nodes: facts.nodesConfiguration },
  run({ report }) { reach('judging'); if (process.env.BROKEN) report('The rule is broken') },
})])`

interface Cancelled {
  /** As a shell reports it. */
  readonly exitCode: number | undefined
  /** The files that commands have left. */
  readonly ran: readonly string[]
  readonly output: string
}

/** Runs a command line that signals itself as `signal-at.cjs` describes. */
const signalAt = async (
  env: Readonly<Record<string, string>>,
  args: readonly string[],
  within: readonly string[] = [],
): Promise<Cancelled> => {
  const cwd = await mkdtemp(fixture('cancel-'))
  await writeFile(join(cwd, 'rules.mjs'), rules)
  const config = { plugins: ['./rules.mjs'], enforceCustomChecks: true }
  await writeFile(join(cwd, 'restate-preflight.config.json'), JSON.stringify(config))
  const command = [...within, process.execPath, '--require', fixture('signal-at.cjs'), binary(), ...args]
  const { exitCode, all } = await execa('sh', ['-c', '"$@"; exit', 'sh', ...command], {
    cwd,
    env: { SIGNAL: 'SIGTERM', ...env },
    all: true,
    reject: false,
  })
  const ran = (await readdir(cwd)).filter((name) => name.startsWith('ran-'))
  return { exitCode, ran, output: all }
}

const gateOfRule = (): readonly string[] => [
  ...['gate', 'acme', '--from', renewRecording('healthy')],
  ...['--on-fail', 'touch ran-on-fail', '--', 'touch', 'ran-deployment'],
]

describe.concurrent('a signal at a fixed point', () => {
  it.for([
    ['', 0, 'ran-deployment'],
    ['yes', 1, 'ran-on-fail'],
  ] as const)('that is never reached changes nothing (broken: %j)', async ([BROKEN, exitCode, file]) => {
    expect(await signalAt({ SIGNAL_AT: 'never$^', BROKEN }, gateOfRule())).toMatchObject({
      exitCode,
      ran: [file],
    })
  })

  it.for([
    ['SIGTERM', 'importing', '', 143],
    ['SIGTERM', 'judging', '', 143],
    ['SIGINT', 'judging', '', 130],
    ['SIGHUP', 'judging', '', 129],
    ['SIGTERM', 'judging', 'yes', 143],
    ['SIGTERM', 'printing .* old', '', 143],
    ['SIGINT', 'finding .*touch', 'yes', 130],
    ['SIGHUP', 'finding .*touch', 'yes', 129],
  ] as const)(
    'starts no command: %s while %s (broken: %j)',
    async ([SIGNAL, SIGNAL_AT, BROKEN, exitCode]) => {
      expect(await signalAt({ SIGNAL, SIGNAL_AT, BROKEN }, gateOfRule())).toMatchObject({ exitCode, ran: [] })
    },
  )

  // Skipped only without namespaces, as above.
  it.skipIf(skippedFor(whyNoOwnNetwork())).for([
    ['SIGTERM', 'launching', 143],
    ['SIGHUP', 'launching', 129],
    ['SIGTERM', 'judging', 143],
    ['SIGTERM', 'printing', 143],
  ] as const)('starts no command as process 1: %s while %s', async ([SIGNAL, SIGNAL_AT, exitCode]) => {
    const container = [...unshare, 'unshare', '--pid', '--fork']
    expect(await signalAt({ SIGNAL, SIGNAL_AT }, gateOfRule(), container)).toMatchObject({
      exitCode,
      ran: [],
    })
  })

  it.for([
    ['gate', 'judging'],
    ['check', 'judging'],
    ['status', 'printing'],
  ] as const)('keeps %s from passing as a step of its own, while %s', async ([name, SIGNAL_AT]) => {
    const args = [name, ...(name === 'status' ? [] : ['acme']), '--from', renewRecording('healthy')]
    const { exitCode, output } = await signalAt({ SIGNAL_AT }, args)
    expect(exitCode).toBe(143)
    expect(output).not.toContain('exit 0')
  })

  it('reaches a command that was being started at once, before other processes start', async () => {
    const gate = ['gate', 'acme', '--from', renewRecording('healthy'), '--', 'sleep', '20']
    const { exitCode, output } = await signalAt(
      { SIGNAL_AT: 'spawning sleep', SHOW: '^(spawning|killing)' },
      gate,
    )
    expect(exitCode).toBe(143)
    expect(output).toContain('spawning sleep\nkilling SIGTERM\n')
  })

  it('keeps a plan from restarting a node', async () => {
    await using cluster = await simulate()
    const plan = ['plan', 'rolling-restart', '-s', cluster.addresses.join(), '--run', 'touch ran-{name}']
    expect(await signalAt({ SIGNAL_AT: 'printing … restarting' }, plan)).toMatchObject({
      exitCode: 143,
      ran: [],
      output: expect.stringContaining('interrupted before'),
    })
  })

  it('ends a plan whose command survives SIGHUP', async () => {
    await using cluster = await simulate()
    const step = "trap '' HUP; kill -HUP $PPID; touch ran-{name}"
    const plan = ['plan', 'rolling-restart', '-s', cluster.addresses.join(), '--wait', '5s', '--run', step]
    expect(await signalAt({ SIGNAL_AT: 'never$^' }, plan)).toMatchObject({
      exitCode: 143,
      ran: [expect.any(String)],
    })
  })
})

it('a signal at any moment keeps the deployment from finishing', async () => {
  await using cluster = await simulate({ services: {} })
  // It only finishes if it gets no signal, long after the last moment.
  const slow = "console.log('started'); setTimeout(() => console.log('finished'), 20000)"
  const gate = ['gate', 'pre-deploy', '-s', cluster.addresses.join(), '--', 'node', '-e', slow]
  const start = () => execa(binary(), gate, { cwd: inject('installation'), reject: false })
  const startedMs = performance.now()
  const first = start()
  await once(first.stdout, 'data')
  const spanMs = performance.now() - startedMs
  first.kill('SIGTERM')
  await first

  const moments = 30
  const ends: string[] = []
  for (let moment = 1; moment <= moments; moment++) {
    const job = start()
    await delay((spanMs * moment) / moments)
    job.kill('SIGTERM')
    const { exitCode, signal, stdout } = await job
    ends.push(stdout.includes('finished') ? 'finished' : String(signal === 'SIGTERM' ? 143 : exitCode))
  }
  expect(ends).toEqual(Array.from({ length: moments }, () => '143'))
})
