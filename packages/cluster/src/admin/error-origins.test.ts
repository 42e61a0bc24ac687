import { expect, it } from 'vitest'
import { ownFrames } from './error-origins.ts'

it.each([
  [
    'TypeScript',
    'TypeError: no item:7\n    at price (file:///app/cart.js:11:2)\n    at file:///app/node_modules/@restatedev/restate-sdk/dist/context_impl.js:187:19\n    at process.processImmediate (node:internal/timers:472:9)',
    ['price (/app/cart.js:11:2)'],
  ],
  [
    'Python',
    'Traceback (most recent call last):\n  File "/v/site-packages/restate/handler.py", line 3, in invoke\n  File "/app/cart.py", line 9, in add\n    price(item)\n  File "/app/cart.py", line 2, in price\nTypeError: no item',
    ['File "/app/cart.py", line 2, in price', 'File "/app/cart.py", line 9, in add'],
  ],
  [
    'Go',
    'goroutine 7 [running]:\npanic({0x1})\n\t/go/src/runtime/panic.go:783 +0x132\nmain.add()\n\t/app/cart.go:31 +0x1d',
    ['/app/cart.go:31 +0x1d'],
  ],
  ['an SDK without stack traces', '', []],
])('finds the lines of the service for %s', (_, stack, expected) => {
  expect(ownFrames(stack)).toEqual(expected)
})
