import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { watch } from '../src/commands/metadata/watch.ts'
import {
  isStdoutLost,
  keepStreamErrors,
  outputFailure,
  writeOutputToStderr,
} from '../src/output/standard-streams.ts'

const { stdout, stderr } = process
const emits = [stdout.emit, stderr.emit] as const

beforeAll(keepStreamErrors)
afterAll(() => {
  ;[stdout.emit, stderr.emit] = emits
})

describe('stdout that was closed by its reader', () => {
  it('ends a watch without an error', async () => {
    expect(isStdoutLost()).toBe(false)
    let looks = 0
    await watch({
      read: () => Promise.resolve((looks += 1)),
      changes: (before, after) => [{ text: `${before} → ${after}`, data: {} }],
      begin: () => {},
      onChange: () => stdout.emit('error', Object.assign(new Error('write EPIPE'), { code: 'EPIPE' })),
      intervalMs: 1,
      signal: AbortSignal.timeout(5_000),
    })
    expect({ looks, isLost: isStdoutLost(), failure: await outputFailure() }).toEqual({
      looks: 2,
      isLost: true,
      failure: undefined,
    })
  })
})

describe('stderr on a full disk', () => {
  it('is an error only if it is used for output', async () => {
    stderr.emit('error', Object.assign(new Error('write ENOSPC'), { code: 'ENOSPC' }))
    expect(await outputFailure()).toBeUndefined()
    writeOutputToStderr('')
    expect(await outputFailure()).toMatchObject({ code: 'RP1205', target: 'stderr' })
  })
})
