import { expect, it } from 'vitest'
import { minorOf } from './lookup.ts'
import { describeNewerVersion, findNewerVersion } from './newer-version.ts'
import { releases } from './releases.ts'

const known = releases.at(-1)?.version ?? ''

it.for([`${minorOf(known, 1)}.0`, `${minorOf(known, 1)}.0-rc.1`, '1.100.3', '9.0.0'])(
  'finds %s on one node of several',
  (version) => {
    expect(findNewerVersion([known, null, version])).toBe(version)
    expect(describeNewerVersion([known, version])).toContain(`runs Restate ${version},`)
  },
)

it.for([known, `${minorOf(known)}.99`, '1.3.2', 'main', '', null])('does not call %j newer', (version) => {
  expect(describeNewerVersion([version])).toBeNull()
})
