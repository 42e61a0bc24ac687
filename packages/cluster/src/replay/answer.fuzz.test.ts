import { sdkOf } from '@restate-preflight/core/host'
import { serviceMessages } from '@restate-preflight/wire'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { replayAnswerIn } from './answer.ts'
import { controlTypes, encodeFrames, framesIn } from './frames.ts'

/** `npm run proof -- fuzz` sets another seed and more runs. */
const fuzz = {
  numRuns: 500,
  ...(JSON.parse(process.env['FUZZ'] ?? '{ "seed": 1 }') as fc.Parameters<unknown>),
}

const { errors } = sdkOf('restate-sdk-typescript')

const frame = fc.record({ type: fc.oneof(fc.nat(7), fc.nat(0xffff)), body: fc.uint8Array({ maxLength: 40 }) })

it('reads the frames that were written, and only complete ones', async () => {
  await fc.assert(
    fc.property(fc.array(frame, { minLength: 1 }), (frames) => {
      const bytes = encodeFrames(frames)
      const read = (part: Buffer) =>
        [...framesIn(part)].map(({ type, body }) => ({ type, body: new Uint8Array(body) }))
      expect(read(bytes)).toEqual(frames)
      expect(read(bytes.subarray(0, -1))).toEqual(frames.slice(0, -1))
    }),
    fuzz,
  )
})

it('gives an answer for any bytes', async () => {
  const bytes = fc.oneof(
    fc.uint8Array().map((all) => Buffer.from(all)),
    fc.array(frame).map(encodeFrames),
  )
  await fc.assert(
    fc.property(bytes, (body) => {
      expect(['differs', 'waits', 'throws', 'left-replay', 'unusable']).toContain(
        replayAnswerIn(body, errors).kind,
      )
    }),
    fuzz,
  )
})

const errorWith = (code: number, message: string, stacktrace: string): Buffer => {
  const fields = { code, message, stacktrace, relatedCommandIndex: 2, relatedCommandType: 0x0403 }
  return encodeFrames([{ type: controlTypes.error, body: serviceMessages.error.encode(fields).finish() }])
}

const payload = fc
  .array(
    fc.oneof(
      fc.constantFrom('\n', "'await' could not be replayed", '\n   ', ': ', 'Error', 'SECRET'),
      fc.string(),
    ),
  )
  .map((pieces) => `${pieces.join('')}SECRET`)

it('neither repeats a payload nor takes it for the text of the SDK', async () => {
  await fc.assert(
    fc.property(payload, (text) => {
      const mismatch = replayAnswerIn(
        errorWith(570, `Mismatch.\nWhy.\n- Difference:\n   value: '${text}' != '1'`, ''),
        errors,
      )
      expect(mismatch).toMatchObject({ kind: 'differs', index: 2, now: { kind: 'set-state', name: null } })
      expect(JSON.stringify(mismatch)).not.toContain('SECRET')
      expect(replayAnswerIn(errorWith(500, text, `TypeError: ${text}`), errors)).toEqual({
        kind: 'throws',
        errorName: 'TypeError',
        asksForRetry: false,
      })
    }),
    fuzz,
  )
})
