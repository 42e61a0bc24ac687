import { expect, it } from 'vitest'
import { closingLine, isProven, partsTableOf, partTallyOf, tableOf, type Tally } from './summary.ts'

const tally: Tally = {
  seed: 1,
  minutes: 20.04,
  checks: 137,
  nodes: { mustFail: 12, falsePasses: 0, mustPass: 40, falseAlarms: 0 },
  services: { mustFail: 9, falsePasses: 0, mustPass: 55, falseAlarms: 0 },
  inconclusive: 0,
  crashes: 0,
  hangs: 0,
  longestMs: 31_240,
  calls: 9_000,
  givenUp: 20,
  gaps: [],
}

it('ends with one line for all seeds', () => {
  expect(closingLine([tally, { ...tally, seed: 2, services: { ...tally.services, falsePasses: 1 } }])).toBe(
    '2 seeds · 40 min · 274 checks · 1 false pass · 0 false alarms · 0 inconclusive without cause · 0 crashes · 0 hangs',
  )
})

it('has a row for each seed', () => {
  expect(tableOf([tally])).toBe(
    [
      'seed   min  checks  inconclusive  crashes  hangs  longest  calls  given up',
      '   1  20.0     137             0        0      0   31.2 s   9000        20',
    ].join('\n'),
  )
})

it('shows for nodes and services how many checks could have been wrong', () => {
  expect(partsTableOf([tally])).toBe(
    [
      'seed      part  callers had failed for 10 s  false passes  all callers succeeded  false alarms',
      '   1     nodes                           12             0                     40             0',
      '   1  services                            9             0                     55             0',
    ].join('\n'),
  )
})

it('counts each check for the parts that it could have been wrong about', () => {
  const judged = [
    { verdict: { kind: 'false pass', part: 'services', failing: [] }, mustFail: 'services', mustPass: [] },
    { verdict: { kind: 'right' }, mustFail: 'services', mustPass: [] },
    { verdict: { kind: 'right' }, mustFail: null, mustPass: ['services'] },
    { verdict: { kind: 'false alarm', part: 'nodes' }, mustFail: null, mustPass: ['nodes', 'services'] },
  ] as const
  expect(partTallyOf('services', judged)).toEqual({
    mustFail: 2,
    falsePasses: 1,
    mustPass: 2,
    falseAlarms: 0,
  })
  expect(partTallyOf('nodes', judged)).toEqual({ mustFail: 0, falsePasses: 0, mustPass: 1, falseAlarms: 1 })
})

it('counts as proven only if there were checks, each fault was tested, and no check was wrong', () => {
  expect(isProven([tally])).toBe(true)
  expect(isProven([tally, { ...tally, hangs: 1 }])).toBe(false)
  expect(isProven([{ ...tally, services: { ...tally.services, falseAlarms: 1 } }])).toBe(false)
  expect(isProven([{ ...tally, gaps: ['blip: the round was aborted'] }])).toBe(false)
  expect(isProven([{ ...tally, checks: 0 }])).toBe(false)
})
