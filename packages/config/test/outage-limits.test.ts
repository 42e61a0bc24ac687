import { expect, it } from 'vitest'
import { outageLimitsOf } from '../src/outage-limits.ts'
import { configMistakes } from '../src/validation/config-schema.ts'

it('reads the limits of handlers, of services and of all', () => {
  const outages = {
    'Cart/add': { calls: 10 },
    'Cart/*': { after: '2m' },
    Audit: 'off',
    '*': { after: '30s' },
  } as const
  expect(configMistakes({ outages })).toEqual([])
  expect(outageLimitsOf({ outages })).toEqual([
    { service: 'Cart', handler: 'add', calls: 10 },
    { service: 'Cart', handler: null, seconds: 120 },
    { service: 'Audit', handler: null, isOff: true },
    { service: null, handler: null, seconds: 30 },
  ])
})

it('lets calls fail for as long as the options of the checks do', () => {
  const checks = {
    'services/calls-succeed': { options: { maxSeconds: 900, outageCalls: 5 } },
    'services/deployments-answer': { options: { maxSeconds: 120 } },
  }
  expect(outageLimitsOf({ checks })).toEqual([
    { service: null, handler: null, seconds: 900 },
    { service: null, handler: null, calls: 5 },
  ])
})

it.each([
  [{ 'Cart/key/add': 'off' }, 'is not a handler such as Cart/add'],
  [{ 'Cart*': 'off' }, 'is not a handler such as Cart/add'],
  [{ Cart: { after: 30 } }, '30 is not a duration'],
  [{ Cart: { calls: 21 } }, '21 is not a whole number from 1 to 20'],
  [{ Cart: { afer: '1m' } }, 'did you mean "after"'],
])('refuses %j', (outages, reason) => {
  expect(configMistakes({ outages })).toMatchObject([{ reason: expect.stringContaining(reason) }])
})
