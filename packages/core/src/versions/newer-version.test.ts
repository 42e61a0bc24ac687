import { expect, it } from 'vitest'
import { minorOf } from './lookup.ts'
import { describeNewerRelease, describeNewerVersion, findNewerVersion } from './newer-version.ts'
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

it.each([
  [['1.8.2', '1.8.99'], 'runs Restate 1.8.99, and this restate-preflight only knows 1.8 up to'],
  [['1.7.99'], 'only knows 1.7 up to'],
  [['1.8.99', '7.0.0'], 'runs Restate 7.0.0'],
])('names a release among %j that is not in the table', (versions, text) => {
  expect(describeNewerRelease(versions)).toContain(text)
})

it('does not name a release that is older than a row of its minor version, or a hotfix', () => {
  expect(describeNewerRelease(['1.5.3', '1.7.11', '1.8.2', '1.8.2-hotfix.1'])).toBeNull()
})
