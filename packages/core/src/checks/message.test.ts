import { expectTypeOf, it } from 'vitest'
import type { MessageData, MessageValue } from './message.ts'

/** A message with these placeholders. */
type Of<Names extends string> = { readonly [Name in Names]: MessageValue }

it('asks for a value for each placeholder, wherever it is', () => {
  expectTypeOf<MessageData<{ summary: '{node|is|are} {node}' }>>().toEqualTypeOf<Of<'node'>>()
  expectTypeOf<MessageData<{ summary: '{a}'; details: '{b}'; impact: '{c}' }>>().toEqualTypeOf<
    Of<'a' | 'b' | 'c'>
  >()
  expectTypeOf<
    MessageData<{
      summary: '{a}'
      fix: readonly ['{b}', { text: '{c}' }, { text: ''; command: 'run {d} {e}' }]
    }>
  >().toEqualTypeOf<Of<'a' | 'b' | 'c' | 'd' | 'e'>>()
  expectTypeOf<MessageData<{ summary: 'none' }>>().toEqualTypeOf<Of<never>>()
})
