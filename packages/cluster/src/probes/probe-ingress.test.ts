import { expect, it } from 'vitest'
import { choosePace } from './probe-ingress.ts'

it.each([
  ['nearby', { greetingMs: 3 }, 4],
  ['at a round trip of 100 ms', { greetingMs: 205 }, 32],
  ['after a very slow greeting', { greetingMs: 2_900 }, 32],
  ['through a distant proxy', { greetingMs: 205, isConfigured: true }, 4],
])('sends 200 probes a second %s', (_, ingress, atOnce) => {
  const { lanes, turnMs } = choosePace(ingress)
  expect([lanes, (lanes * 1_000) / turnMs]).toEqual([atOnce, 200])
})
