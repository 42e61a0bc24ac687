import { readFileSync } from 'node:fs'
import { isReplayed, sdkOf } from '@restate-preflight/core/host'
import { serviceMessages } from '@restate-preflight/wire'
import { describe, expect, it } from 'vitest'
import { replayAnswerIn } from './answer.ts'
import { encodeFrames } from './frames.ts'

/** Written by `npm run proof -- sdks --record`. Each key has the steps of the journal, and those of the code. */
type Recording = { readonly sdk: string } & Readonly<
  Record<
    `${string}|${string}`,
    { readonly type: number; readonly error?: Parameters<typeof serviceMessages.error.encode>[0] }
  >
>

describe.each([
  ['typescript', true, 'TypeError'],
  ['python', false, 'RuntimeError'],
  ['python-old', false, 'RuntimeError'],
  ['go', true, null],
  ['go-old', true, null],
  ['java-17', true, 'IllegalStateException'],
  ['java-25', true, 'IllegalStateException'],
  ['kotlin', true, 'IllegalStateException'],
  ['rust', true, null],
  ['rust-old', true, null],
])('the recorded answers of %s', (name, isListed, errorName) => {
  const file = new URL(`../../test/recorded/sdks/${name}.json`, import.meta.url)
  const recording = JSON.parse(readFileSync(file, 'utf8')) as Recording

  it('name a version whose support is known', () => {
    expect(isReplayed(recording.sdk)).toBe(isListed)
  })

  it.each([
    ['a promise|b promise', { kind: 'differs', index: 1, now: { kind: 'run', name: 'b' } }],
    ['a sleep blocked|sleep a blocked', { kind: 'differs', index: 1, now: { kind: 'sleep' } }],
    ['a blocked|a awakeable blocked', { kind: 'waits' }],
    ['a awakeable|a', { kind: 'differs', index: 2, now: { kind: 'output' }, isFailure: false }],
    ['a awakeable|a fail', { kind: 'differs', index: 2, isFailure: true }],
    [
      'a awakeable|a get',
      recording.sdk.includes('java') ? { kind: 'reads-state', isAtEnd: true } : { index: 2 },
    ],
    [
      'a promise|get a promise',
      recording.sdk.includes('java') ? { kind: 'reads-state', isAtEnd: false } : { index: 1 },
    ],
    ['a awakeable|a throw', { kind: 'throws', errorName, asksForRetry: false }],
  ] as const)('are understood for %s', (program, expected) => {
    const { type = 0, error } = recording[program] ?? {}
    const body = error === undefined ? new Uint8Array() : serviceMessages.error.encode(error).finish()
    expect(replayAnswerIn(encodeFrames([{ type, body }]), sdkOf(recording.sdk).errors)).toMatchObject(
      expected,
    )
  })
})
