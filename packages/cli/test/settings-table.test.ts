import { describe, expect, it } from 'vitest'
import { settingsTable } from '../src/settings/settings-table.ts'

describe('the table of settings', () => {
  it('keeps its columns narrow if one value is long', () => {
    const plugins = JSON.stringify(['@acme/preflight-storage', '@acme/preflight-network'])
    expect(
      settingsTable([
        ['failOn', '"high"', 'default'],
        ['plugins', plugins, 'file a.yaml'],
        ['timeoutMs', '120000', 'default'],
      ]),
    ).toBe(
      [
        'failOn     "high"  default',
        `plugins    ${plugins}  file a.yaml`,
        'timeoutMs  120000  default',
        '',
      ].join('\n'),
    )
  })
})
