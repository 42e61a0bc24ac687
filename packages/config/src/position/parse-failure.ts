import { fileProblem, messageOf } from '@restate-preflight/core/host'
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
  position: positionAt(text, brokenOffset(text)),
})

const stackPosition = (file: string, cause: unknown): Position | null => {
  const stack = cause instanceof Error ? (cause.stack ?? '') : ''
  const [, line, column] = /^:(\d+)(?::(\d+))?/.exec(stack.split(file)[1] ?? '') ?? []
  if (line === undefined) return null
  return { line: Number(line), ...(column === undefined ? {} : { column: Number(column) }) }
}

const positionAt = (text: string, offset: number): Position => {
  const before = text.slice(0, offset).split('\n')
  return { line: before.length, column: (before.at(-1)?.length ?? 0) + 1 }
}

/** The length of the longest prefix that could still be valid JSON. Needed because some messages of JSON.parse have no offset. */
const brokenOffset = (text: string): number => {
  let sound = 0
  let broken = text.length + 1
  while (broken - sound > 1) {
    const middle = Math.floor((sound + broken) / 2)
    if (isBroken(text.slice(0, middle))) broken = middle
    else sound = middle
  }
  return sound
}

const isBroken = (beginning: string): boolean => {
  try {
    JSON.parse(beginning)
    return false
  } catch (error) {
    const message = error instanceof Error ? error.message : ''
    if (/Unexpected end|Unterminated/.test(message)) return false
    const [, offset] = /at position (\d+)/.exec(message) ?? []
    return offset === undefined || Number(offset) < beginning.length
  }
}
