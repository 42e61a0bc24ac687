import type { ProfileConfig } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { profileOf } from './profiles.ts'

it('a profile keeps the settings of the built-in one with its name, unless it extends another', () => {
  const resolveAudit = (audit: ProfileConfig) => profileOf('audit', { profiles: { audit } })
  expect(resolveAudit({ failOn: 'low' })).toEqual({ failOn: 'low', costly: true, failOnUnknown: 'any' })
  expect(resolveAudit({ extends: 'default' })).toEqual({})
})
