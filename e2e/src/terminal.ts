import { spawn } from '@lydell/node-pty'
import { inject } from 'vitest'

interface Typing {
  readonly env: Readonly<Record<string, string>>
  /** The output to wait for. By default, any output will do. */
  readonly prompt?: string
  readonly typed: string
}

/** Runs a program on its own terminal, types a text once, and returns all that the terminal has shown. */
export const onTerminal = async (
  program: string,
  args: readonly string[],
  { env, prompt = '', typed }: Typing,
): Promise<string> => {
  const terminal = spawn(program, [...args], {
    cwd: inject('installation'),
    cols: 200,
    env: { ...process.env, ...env },
  })
  using _deadline = setTimeout(() => terminal.kill('SIGKILL'), 120_000)
  let shown = ''
  let hasTyped = false
  terminal.onData((part) => {
    shown += part
    if (hasTyped || !shown.includes(prompt)) return
    hasTyped = true
    terminal.write(typed)
  })
  await new Promise((resolve) => terminal.onExit(resolve))
  return shown
}
