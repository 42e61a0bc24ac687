import { readFileSync } from 'node:fs'
import { handlerVerdicts } from '@restate-preflight/core/host'
import { calls, some } from '@restate-preflight/engine/test/traffic'
import { expect, it } from 'vitest'
import { error, hang, later, poll, retry } from '../../test/agreement/parts.ts'
import { readAt, watched } from '../../test/releases.ts'

const phrases = new Map<string, Parameters<typeof calls>[2]>([
  ['no errors', {}],
  ['one call fails', (index) => (index === 5 ? error : {})],
  ['a fifth of the calls fail', some(1, 5, error)],
  ['a fifth of the calls get 404', some(1, 5, { error: '[404] unknown' })],
  ['a fifth of the calls are retried', some(1, 5, retry)],
  ['all calls fail', error],
  ['calls poll by retries', poll],
  ['calls take 40 ms', { takes: 0.04 }],
  ['calls take 1 s', { takes: 1 }],
  ['calls take 8 s', { takes: 8 }],
  ['calls take 1 to 20 s', (index) => ({ takes: 1 + ((index * 7) % 20) })],
  ['calls sleep for 8 s', { takes: 8, open: 'waiting', shows: { timerSeconds: 8 } }],
  ['half of the calls hang', some(1, 2, hang)],
])

const page = readFileSync(new URL('../../../../docs/explanation/outages.md', import.meta.url), 'utf8')
const rows = /^\| before .*\n.*\n((?:\|.*\n)+)/m
  .exec(page)![1]!
  .trim()
  .split('\n')
  .map((line) => line.split(/\s*\|\s*/).slice(1, -1))

it.for(rows)('judges as the manual says: %s, then %s', async ([before, now, rule, exitCode]) => {
  const how = (phrase = '') => phrases.get(phrase) ?? expect.unreachable(phrase)
  const series = (make: typeof calls) => [make(600, [-600, 0], how(before)), make(120, [0, 120], how(now))]
  const [verdict] = handlerVerdicts(readAt(series(later).flat(), 7_320))
  expect([`\`${verdict?.rule}\``, String((await watched(series(calls))).exitCode)]).toEqual([rule, exitCode])
})
