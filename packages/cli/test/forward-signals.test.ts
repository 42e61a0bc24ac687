import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { spawn as spawnOnTerminal } from '@lydell/node-pty'
import { describe, expect, it, vi } from 'vitest'
import { repeatedSignalMs } from '../src/processes/signals.ts'

const host = [
  '--conditions=@restate-preflight/source',
  join(import.meta.dirname, 'support/run-command-alone.ts'),
]
const counter = [process.execPath, join(import.meta.dirname, 'support/count-signals.mjs')]
const patiently = { timeout: 60_000 }

interface Job {
  readonly pid: number
  readonly output: () => string
  readonly exitCode: Promise<unknown>
}

/** Starts the host in a process group of its own, as a CI runner does. */
const startJob = (command: readonly string[] = counter, caller = 'gate'): Job => {
  const child = spawn(process.execPath, [...host, ...command], {
    detached: true,
    env: { ...process.env, RUN_AS: caller },
  })
  if (child.pid === undefined) throw new Error('the host did not start')
  let text = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (part: Buffer) => (text += String(part)))
  return { pid: child.pid, output: () => text, exitCode: once(child, 'close').then(() => child.exitCode) }
}

const waitUntilReady = ({ output }: Job): Promise<void> =>
  vi.waitFor(() => expect(output().match(/started|ready \d+\s/g)).toHaveLength(2), patiently)

type Send = (pid: number) => unknown

/** The signals that the command gets. After each step, there is time for a duplicate to arrive. */
const countSignals = async (job: Job, ...steps: readonly Send[]): Promise<readonly string[]> => {
  const listSignals = (): readonly string[] => job.output().match(/(?<=got )SIG\w+/g) ?? []
  await waitUntilReady(job)
  try {
    for (const send of steps) {
      const before = listSignals().length
      await send(job.pid)
      await vi.waitFor(() => expect(listSignals().length).toBeGreaterThan(before), { timeout: 10_000 })
      await sleep(4 * repeatedSignalMs)
    }
  } finally {
    process.kill(Number(/ready (\d+)/.exec(job.output())?.[1]), 'SIGUSR2')
  }
  expect(await job.exitCode).toBe(9)
  return listSignals()
}

const sendToHost =
  (signal: string): Send =>
  (pid) =>
    process.kill(pid, signal)
const sendToGroup =
  (signal: string): Send =>
  (pid) =>
    process.kill(-pid, signal)

describe.concurrent('a command', { timeout: 90_000 }, () => {
  it.each(['SIGINT', 'SIGTERM', 'SIGHUP'])('gets each %s once, whoever it was sent to', async (signal) => {
    const steps = [sendToGroup(signal), sendToHost(signal), sendToGroup(signal)]
    expect(await countSignals(startJob(), ...steps)).toEqual([signal, signal, signal])
  })

  it('gets two different signals that are sent together once each', async () => {
    const sendBoth: Send = (pid) => process.kill(-pid, 'SIGTERM') && process.kill(-pid, 'SIGHUP')
    const received = await countSignals(startJob(), sendToHost('SIGINT'), sendBoth)
    expect(received.toSorted()).toEqual(['SIGHUP', 'SIGINT', 'SIGTERM'])
  })

  it('gets a signal to the group after it has left the group', async () => {
    const job = startJob(['perl', '-e', 'setpgrp; exec @ARGV', ...counter])
    expect(await countSignals(job, sendToGroup('SIGTERM'))).toEqual(['SIGTERM'])
  })

  it('of a plan gets each signal through its shell', async () => {
    const job = startJob([`node '${counter[1]}'`], 'plan')
    expect(await countSignals(job, sendToHost('SIGTERM'), sendToGroup('SIGINT'))).toEqual([
      'SIGTERM',
      'SIGINT',
    ])
  })

  it('that is a smoke test gets one SIGTERM, also if a wrapper repeats the signal', async () => {
    const sendTwice: Send = async (pid) => {
      process.kill(-pid, 'SIGINT')
      await sleep(20)
      process.kill(pid, 'SIGINT')
    }
    expect(await countSignals(startJob(counter, 'verify'), sendTwice)).toEqual(['SIGTERM'])
  })

  it('in a terminal gets Ctrl-C once, and a SIGINT to the host too', async () => {
    const terminal = spawnOnTerminal(process.execPath, [...host, ...counter], {})
    let text = ''
    terminal.onData((part) => (text += part))
    const exitCode = new Promise((resolve) => terminal.onExit((end) => resolve(end.exitCode)))
    const job = { pid: terminal.pid, output: () => text, exitCode }
    expect(await countSignals(job, () => terminal.write('\u0003'), sendToHost('SIGINT'))).toEqual([
      'SIGINT',
      'SIGINT',
    ])
  })

  it('ends with a SIGKILL to the group', { timeout: 50_000 }, async () => {
    const job = startJob()
    await waitUntilReady(job)
    process.kill(-job.pid, 'SIGKILL')
    // The output only closes once the command has ended too.
    expect(await job.exitCode).toBeNull()
  })
})
