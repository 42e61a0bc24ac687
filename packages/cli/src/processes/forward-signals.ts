/**
 * A terminal or a CI runner signals our whole process group, so the command gets the signal without us. Programs such as OpenTofu skip their
 * clean-up after a second signal. Node.js does not show to whom a signal was sent, so an idle process in our group serves as a witness.
 * The command stays in the group, because it needs the terminal, and a SIGKILL to the group must end it.
 * @packageDocumentation
 */

import { spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { isatty } from 'node:tty'
import { cancellingSignals, handleSignals, repeatedSignalMs } from './signals.ts'

interface Command {
  readonly pid?: number | undefined
  kill(signal: NodeJS.Signals): unknown
}

/** Until it is disposed, forwards the signals that the running command has not received itself. They do not end this process. */
export const forwardSignals = (command: Command): AsyncDisposable => {
  const witnesses = new Map<NodeJS.Signals, Witness>()
  const pending = new Map<NodeJS.Signals, Promise<void>>()
  const forward = async (signal: NodeJS.Signals): Promise<void> => {
    await sleep(repeatedSignalMs)
    const hasReachedGroup = await witnesses.get(signal)?.end()
    witnesses.set(signal, startWitness(signal))
    pending.delete(signal)
    if (hasReachedGroup !== true || leadsOwnGroup(command)) command.kill(signal)
  }
  const onSignal = (signal: NodeJS.Signals): void => {
    void pending.getOrInsertComputed(signal, forward)
  }
  const handling = handleSignals(cancellingSignals, onSignal)
  // A witness that is older than the command could report a signal that the command has missed.
  for (const signal of cancellingSignals) witnesses.set(signal, startWitness(signal))
  return {
    [Symbol.asyncDispose]: async () => {
      // A repeated signal must not replace the exit code of the command.
      await Promise.all(pending.values())
      await Promise.all([...witnesses.values()].map((witness) => witness.end()))
      handling[Symbol.dispose]()
    },
  }
}

interface Witness {
  /** Ends the witness, and returns whether its signal had already done so. */
  end(): Promise<boolean>
}

const witnessTimeoutMs = 2_000

/** The witness ends with its input, so it cannot outlive this process. */
const startWitness = (signal: NodeJS.Signals): Witness => {
  const ignored = cancellingSignals
    .filter((other) => other !== signal)
    .map((other) => other.slice('SIG'.length))
  const child = spawn('/bin/sh', ['-c', `trap '' ${ignored.join(' ')}; read line`], {
    stdio: ['pipe', 'ignore', 'ignore'],
    env: {},
  })
  const wasSignalled = new Promise<boolean>((resolve) => {
    child.on('exit', (_code, cause) => resolve(cause === signal))
    // Without a shell, only Ctrl-C in a terminal is known to reach the command.
    child.on('error', () => resolve(signal === 'SIGINT' && [0, 1, 2].some(isatty)))
  })
  return {
    end: async () => {
      if (child.pid === undefined) return wasSignalled
      child.stdin.destroy()
      const deadline = setTimeout(() => child.kill('SIGKILL'), witnessTimeoutMs)
      return wasSignalled.finally(() => clearTimeout(deadline))
    },
  }
}

/** Commands such as `timeout` and `setsid` leave our group, and no longer get its signals. */
const leadsOwnGroup = ({ pid }: Command): boolean => {
  try {
    return pid !== undefined && process.kill(-pid, 0)
  } catch {
    return false
  }
}
