import type { LocalNode } from '@restate-preflight/local-cluster'
import { program, type RunningProgram, startProgram } from './program.ts'

export const strace = program('strace', 'strace')

/** Delays each fsync of a node that runs as a process, until the result is disposed. Most systems allow this only to root. */
export const slowDisk = ({ pid }: LocalNode, ms: number): Promise<RunningProgram> =>
  startProgram(strace, () => [
    '-f',
    '-p',
    String(pid),
    '-e',
    'trace=fsync,fdatasync',
    '-e',
    `inject=fsync,fdatasync:delay_enter=${ms}ms`,
  ])
