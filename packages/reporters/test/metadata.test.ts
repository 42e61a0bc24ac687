import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import {
  metadataDiffPretty,
  metadataGetPretty,
  metadataListPretty,
  metadataVersionsPretty,
  type ReporterOptions,
} from '../src/index.ts'
import { diff, gets, got, list, many, reading, silent, versions } from './metadata-reports.ts'

/** What users see. Run `npm run golden` to update it, then review the diff line by line. */
const golden = (name: string) => fileURLToPath(new URL(`golden/metadata/${name}.txt`, import.meta.url))

const screens: readonly (readonly [string, (options: ReporterOptions) => string])[] = [
  ...Object.entries(gets).map(
    ([name, report]) => [name, (options: ReporterOptions) => metadataGetPretty(report, options)] as const,
  ),
  ['list', (options) => metadataListPretty(list, options)],
  [
    'list-without-epochs',
    (options) =>
      metadataListPretty({ ...list, keys: [], withoutEpochs: 'The epoch keys are not listed.' }, options),
  ],
  ['versions', (options) => metadataVersionsPretty(versions, options)],
  ['versions-of-many-nodes', (options) => metadataVersionsPretty(many, options)],
  [
    'versions-unread',
    (options) =>
      metadataVersionsPretty({ ...versions, nodes: [], keys: [], members: [], error: silent }, options),
  ],
  ['diff', (options) => metadataDiffPretty(diff, options)],
  ['diff-of-nothing', (options) => metadataDiffPretty({ ...diff, changes: [], unread: [] }, options)],
  [
    'diff-without-keys',
    (options) => metadataDiffPretty({ ...diff, keys: [], changes: [], unread: [] }, options),
  ],
]

const escape = String.fromCharCode(27)
const withoutColours = (text: string): string => text.replaceAll(new RegExp(`${escape}\\[[0-9;]*m`, 'g'), '')

describe.each(screens)('the screen of %s', (name, show) => {
  it('matches the golden file', async () => {
    const text = [60, 100].map((width) => `${`── ${width} `.padEnd(width, '─')}\n${show({ width })}`)
    await expect(text.join('\n')).toMatchFileSnapshot(golden(name))
  })

  it('has the same text with and without colours', () => {
    expect(withoutColours(show({ width: 100, color: true }))).toBe(show({ width: 100 }))
  })

  it('fits the width, except for bodies and dumps', () => {
    const lines = show({ width: 60 }).split('\n')
    const isBody = (line: string) => /^[\s"{}[\]]|^[0-9a-f]{8} {2}/.test(line)
    expect(lines.filter((line) => line.length > 60 && !isBody(line))).toEqual([])
  })
})

describe('text from the store', () => {
  it('cannot control the terminal', () => {
    const evil = `x${escape}[2J\u202e`
    const shown = [
      metadataGetPretty(got({ reading: reading(evil), value: { [evil]: evil } })),
      metadataListPretty({ ...list, keys: [{ reading: reading(evil), summary: null, error: null }] }),
      metadataDiffPretty({
        ...diff,
        before: evil,
        changes: diff.changes.map((change) => ({ ...change, after: evil })),
      }),
    ]
    expect(shown.filter((text) => text.includes(escape) || text.includes('\u202e'))).toEqual([])
  })
})
