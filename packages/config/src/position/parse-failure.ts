import { fileProblem, jsonErrorPosition, messageOf } from '@restate-preflight/core/host'
import { stackPosition } from '@restate-preflight/engine'
import type { Position } from './positions.ts'

export interface ParseFailure {
  readonly reason: string
  readonly position: Position | null
}

/** Why a file could not be read, or why a module could not be loaded. The stack trace of a module contains its line. */
export const loadFailure = (file: string, cause: unknown): ParseFailure => {
  const isOwnFile =
    cause instanceof Error && 'syscall' in cause && (!('path' in cause) || cause.path === file)
  if (isOwnFile) return { reason: fileProblem(cause), position: null }
  return { reason: messageOf(cause), position: stackPosition(file, cause) }
}

/** Why `JSON.parse` refused a text, and where. */
export const jsonFailure = (text: string, cause: unknown): ParseFailure => ({
  reason: messageOf(cause).replace(/ (?:in JSON )?at position \d+.*$/s, ''),
  position: jsonErrorPosition(text),
})
