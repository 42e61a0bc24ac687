import { readFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { skippedFor, unshare, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { expect, inject, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { binary, fixture } from '../../src/preflight.ts'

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
  const gate = ['gate', 'provisioning', '--from', fixture('releases/b2f958f7/snapshot-healthy.json.gz')]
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
