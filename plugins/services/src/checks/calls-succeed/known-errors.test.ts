import { toAction } from '@restate-preflight/core/host'
import { deployment, failingCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { stepsForMismatch } from './known-errors.ts'

it.each([
  ['restate-sdk-typescript/1.17.2', 'restate-preflight replay <URL> --deployment dp_1'],
  ['restate-sdk-python/0.18.0', undefined],
])('asks for a fix that keeps the steps with %s, and for a replay if there is one', (sdk, command) => {
  const steps = stepsForMismatch([failingCalls({ code: 'RT0016' })], { deployments: [deployment({ sdk })] })
  expect(steps.map(toAction)).toEqual([
    { text: expect.stringContaining('a fix that keeps its steps'), command },
  ])
})
