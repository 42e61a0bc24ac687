import type { ProfileConfig } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { countedChecks } from './counted-checks.ts'
import { profileOf } from './profiles.ts'

it('a profile keeps the settings of the built-in one with its name, unless it extends another', () => {
  const resolveAudit = (audit: ProfileConfig) => profileOf('audit', { profiles: { audit } })
  expect(resolveAudit({ failOn: 'low' })).toEqual({ failOn: 'low', costly: true, failOnUnknown: 'any' })
  expect(resolveAudit({ extends: 'default' })).toEqual({})
})

it('counts the checks that an inherited policy requires, also if the profile adds another rule', () => {
  const profiles = {
    team: { extends: 'pre-deploy', policy: { requiredChecks: ['services/calls-succeed'] } },
    later: { extends: 'team', policy: { maxAge: '2h' } },
    without: { extends: 'team', policy: { requiredChecks: [] } },
  }
  expect(countedChecks('later', { profiles }, null)).toEqual(['services/calls-succeed'])
  expect(countedChecks('without', { profiles }, null)).toEqual([])
})
