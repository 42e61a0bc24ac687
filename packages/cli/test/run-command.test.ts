import { spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { spawn as spawnOnTerminal } from '@lydell/node-pty'
import { describe, expect, it } from 'vitest'

const alone = fileURLToPath(new URL('./support/run-command-alone.ts', import.meta.url))
const argv = ['--conditions=@restate-preflight/source', alone]

/** A process that runs a command like the gate does. It is detached, so it never has the terminal of the test runner. */
const start = (command: readonly string[], options: SpawnOptions = { detached: true }) => {
  const child = spawn(process.execPath, [...argv, ...command], {
    stdio: ['ignore', 'pipe', 'pipe'],
    ...options,
  })
  let text = ''
  child.stdout?.setEncoding('utf8').on('data', (part: string) => (text += part))
  const printed = async (wanted: string): Promise<void> => {
    const signal = AbortSignal.timeout(10_000)
    while (!text.includes(wanted)) await once(child.stdout ?? child, 'data', { signal })
  }
  const ended = async () => {
    const [exitCode] = (await once(child, 'close', { signal: AbortSignal.timeout(10_000) })) as [
      number | null,
    ]
    return { exitCode, stdout: text }
  }
  return { child, printed, ended }
}

const inShell = (script: string) => start(['sh', '-c', script]).ended()

describe.concurrent('a command that is run by the gate', () => {
  it.each([0, 42])('gives its exit code %i', async (code) => {
    expect(await inShell(`exit ${code}`)).toMatchObject({ exitCode: code })
  })

  it.each([
    ['TERM', 143],
    ['INT', 130],
  ])('that dies of SIG%s gives %i', async (signal, exitCode) => {
    expect(await inShell(`kill -${signal} $$`)).toMatchObject({ exitCode })
  })

  it('that does not exist gives 127', async () => {
    expect(await start(['/no/such/command']).ended()).toMatchObject({ exitCode: 127 })
  })

  it('that is not executable gives 126', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'preflight-gate-'))
    try {
      await writeFile(join(folder, 'script'), '#!/bin/sh\n', { mode: 0o644 })
      expect(await start([join(folder, 'script')]).ended()).toMatchObject({ exitCode: 126 })
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  it('gets its arguments unchanged, without a shell', async () => {
    const { stdout } = await start(['printf', '%s|', 'a b', '$HOME', '*', '--from']).ended()
    expect(stdout).toBe('a b|$HOME|*|--from|')
  })

  it('may take its time to end after SIGTERM', async () => {
    const { child, printed, ended } = start([
      'sh',
      '-c',
      "trap 'sleep 6; exit 9' TERM; echo ready; while :; do sleep 0.05; done",
    ])
    await printed('ready')
    child.kill('SIGTERM')
    expect(await ended()).toMatchObject({ exitCode: 9 })
  })
})

describe.concurrent('on a real terminal', () => {
  /** Types the text once the command is ready. */
  const onTerminal = async (command: string, typed: string) => {
    const terminal = spawnOnTerminal(process.execPath, [...argv, 'sh', '-c', command], {})
    using _deadline = setTimeout(() => terminal.kill('SIGKILL'), 30_000)
    let text = ''
    terminal.onData((part) => {
      const wasReady = text.includes('ready')
      text += part
      if (!wasReady && text.includes('ready')) terminal.write(typed)
    })
    const { exitCode } = await new Promise<{ exitCode: number }>((resolve) => terminal.onExit(resolve))
    return { exitCode, text }
  }

  it('the command has the terminal and reads what is typed', async () => {
    const { exitCode, text } = await onTerminal(
      'test -t 0 && test -t 1 && echo ready && read word && echo "read $word" && exit 5',
      'yes\r',
    )
    expect([exitCode, text.includes('read yes')]).toEqual([5, true])
  })
})
