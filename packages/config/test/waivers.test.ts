import { describe, expect, it } from 'vitest'
import { readInstant } from '../src/waivers/instant.ts'
import { loadWaivers } from '../src/waivers/load-waivers.ts'
import { readWaivers } from '../src/waivers/read-waivers.ts'
import { folderWith } from './folder.ts'

const nowMs = Date.parse('2026-11-24T12:00:00Z')
const checkIds = ['health/node-alive', 'health/log-writable', 'consistency/cache-matches-store']

const read = (text: string) => readWaivers(text, 'waivers.yaml', { checkIds, nowMs })

const entry = (fields: Readonly<Record<string, unknown>>) =>
  `waivers:\n  - ${JSON.stringify({ id: 'w', check: 'health/node-alive', reason: 'r', expires: '2026-12-24T18:00:00Z', ...fields })}\n`

/** The problems in a file, without their positions. */
const reasonsOf = (text: string): readonly string[] => {
  try {
    read(text)
    return []
  } catch (error) {
    return (error as Error).message
      .split('\n')
      .map((line) => line.replace(/^waivers\.yaml:\d+(?: \(w\))?: /, ''))
  }
}

describe('a file of waivers', () => {
  it('can have its version in quotes', () => {
    expect(reasonsOf('version: "1"\nwaivers: []\n')).toEqual([])
    expect(reasonsOf('version: "2"\nwaivers: []\n')).toEqual([expect.stringContaining('reads up to 1')])
  })

  it('explains that globs need quotes', () => {
    expect(reasonsOf('waivers:\n  - check: */node-alive\n')).toEqual([
      'unknown YAML alias */node-alive. Put text that starts with * in quotes',
    ])
  })

  it('is read with all settings of an entry', () => {
    const { waivers } = read(`# what we know
waivers:
  - id: n3-repair
    check: health/node-alive
    targets: [node=N3, "address=http://10.0.0.3:5122"]
    reason: a new disk is on its way
    created: 2026-11-24T09:00:00Z
    expires: 2026-12-24T18:00:00Z
    owner: ops
    ticket: OPS-7
    maxMagnitude: 1
    severity: high
    cluster: "9223372036854775809"
  - id: by-fingerprint
    fingerprint: health/log-writable:no-write-quorum:log=1,log=2
    reason: it is empty
    expires: 2026-12-01T00:00Z
  - id: by-key
    fingerprint: health/log-writable:no-write-quorum:cluster=cluster#dp_1
    reason: it is old
    expires: 2026-12-01T00:00Z
`)
    expect(waivers).toEqual([
      {
        id: 'n3-repair',
        check: 'health/node-alive',
        message: null,
        key: null,
        targets: [
          { kind: 'node', id: 'N3' },
          { kind: 'address', id: 'http://10.0.0.3:5122' },
        ],
        reason: 'a new disk is on its way',
        owner: 'ops',
        ticket: 'OPS-7',
        createdAt: '2026-11-24T09:00:00.000Z',
        expiresAt: '2026-12-24T18:00:00.000Z',
        maxMagnitude: 1,
        severity: 'high',
        cluster: '9223372036854775809',
      },
      {
        id: 'by-fingerprint',
        check: 'health/log-writable',
        message: 'no-write-quorum',
        key: null,
        targets: [
          { kind: 'log', id: '1' },
          { kind: 'log', id: '2' },
        ],
        reason: 'it is empty',
        owner: null,
        ticket: null,
        createdAt: null,
        expiresAt: '2026-12-01T00:00:00.000Z',
        maxMagnitude: null,
        severity: null,
        cluster: null,
      },
      expect.objectContaining({
        check: 'health/log-writable',
        message: 'no-write-quorum',
        key: 'dp_1',
        targets: [{ kind: 'cluster', id: 'cluster' }],
      }),
    ])
  })

  it.each([
    ['an empty text', ''],
    ['an empty list', 'waivers: []\n'],
    ['a missing list', 'waivers:\n'],
  ])('may be %s', (_, text) => {
    expect(read(text)).toMatchObject({ waivers: [] })
  })

  it.each<readonly [string, Readonly<Record<string, unknown>>, string]>([
    ['without a reason', { reason: undefined }, 'missing setting "reason"'],
    ['with an empty reason', { reason: ' ' }, 'reason: it is empty'],
    ['without an expiry date', { expires: undefined }, 'missing setting "expires"'],
    ['without an id', { id: undefined }, 'missing setting "id"'],
    ['without a check or a fingerprint', { check: undefined }, 'set either "check" or "fingerprint"'],
    [
      'with both a check and a fingerprint',
      { fingerprint: 'health/node-alive:no-answer:node=N3' },
      'set either "check" or "fingerprint"',
    ],
    [
      'with an unknown setting',
      { expiry: '2026-12-24T18:00:00Z' },
      'expiry: unknown setting (did you mean "expires"?)',
    ],
    [
      'for an unknown check',
      { check: 'health/node-alvie' },
      'check: unknown check "health/node-alvie" (did you mean "health/node-alive"?)',
    ],
    [
      'for all findings',
      { check: '*/*' },
      'check: "*/*" would waive all findings; use a more specific pattern',
    ],
    [
      'for a target without a kind',
      { targets: ['N3'] },
      'targets[0]: "N3" is not of the form KIND=ID, for example node=N3 or partition=4',
    ],
    [
      'for informational findings, which do not count',
      { severity: 'info' },
      'severity: "info" is not low, medium, high or critical',
    ],
    [
      'for a target of an unknown kind',
      { targets: ['nodes=N3'] },
      'targets[0]: "nodes=N3" is not of the form KIND=ID, for example node=N3 or partition=4',
    ],
    [
      'with a fingerprint that was read as a number',
      { cluster: 9223372036854775809 },
      'cluster: 9223372036854776000 is not a cluster name, an address, or a cluster fingerprint in quotes',
    ],
    [
      'that is valid for too long',
      { created: '2026-11-01T00:00:00Z', expires: '2027-04-30T00:00:01Z' },
      'expires: the waiver is valid for more than 180 days; the latest possible date is "2027-04-30T00:00:00Z"',
    ],
    [
      'that is valid for too long from now on',
      { expires: '2027-06-01T00:00:00Z' },
      'expires: the waiver is valid for more than 180 days; the latest possible date is "2027-05-23T12:00:00Z"',
    ],
    [
      'that was created in the future',
      { created: '2026-12-01T00:00:00Z' },
      'created: "2026-12-01T00:00:00Z" is in the future',
    ],
  ])('refuses an entry %s', (_, fields, reason) => {
    expect(reasonsOf(entry(fields))).toEqual([reason])
  })

  it('accepts exactly 180 days', () => {
    expect(reasonsOf(entry({ created: '2026-11-01T00:00:00Z', expires: '2027-04-30T00:00:00Z' }))).toEqual([])
  })

  it('is refused with all problems, each with its line', () => {
    const text = `waivers:
  - id: a
    check: health/node-alive
    reason: r
    expires: 2026-12-24
  - id: b
    check: health/node-alive
    expires: 2026-12-24T18:00
  - id: a
    check: health/log-writable
    reason: r
    expires: 2026-12-24T18:00:00Z
  - just a text
`
    expect(() => read(text)).toThrow(
      expect.objectContaining({
        code: 'RP1014',
        message: [
          'waivers.yaml:6 (b): missing setting "reason"',
          'waivers.yaml:6 (b): expires: "2026-12-24T18:00" is not a time in UTC; the time zone is missing: for UTC, use "2026-12-24T18:00Z"',
          'waivers.yaml:9 (a): duplicate waiver ID a',
          'waivers.yaml:13: "just a text" is not an object',
        ].join('\n'),
      }),
    )
  })

  it.each([
    ['cannot be parsed', 'waivers: [', 'RP1014', 'waivers.yaml:1: '],
    ['is a list', '- id: a\n', 'RP1014', 'it does not contain a `waivers` list'],
    ['has a list with another name', 'waiver: []\n', 'RP1014', 'unknown setting "waiver"'],
    ['has no list', 'waivers: 7\n', 'RP1014', 'is not a list'],
  ])('is refused completely if it %s', (_, text, code, message) => {
    expect(() => read(text)).toThrow(
      expect.objectContaining({ code, message: expect.stringContaining(message) }),
    )
  })
})

describe('a time', () => {
  it.each([
    ['2026-12-24T18:00Z', '2026-12-24T18:00:00.000Z'],
    ['2026-12-24T18:00:00.5Z', '2026-12-24T18:00:00.500Z'],
    ['2026-12-24T18:00:00+00:00', '2026-12-24T18:00:00.000Z'],
    ['2026-12-24T00:30:00+02:00', '2026-12-23T22:30:00.000Z'],
    ['2026-12-24 18:00:00-0530', '2026-12-24T23:30:00.000Z'],
    ['2026-12-24 18:00:00.123456+01', '2026-12-24T17:00:00.123Z'],
    ['2026-12-24 18:00:00 +0100 CET', '2026-12-24T17:00:00.000Z'],
    ['2026-12-24 18:00 UTC', '2026-12-24T18:00:00.000Z'],
    ['2026-12-24t18:00z', '2026-12-24T18:00:00.000Z'],
    // A date includes the whole day.
    ['2026-12-24', '2026-12-25T00:00:00.000Z'],
  ])('may be %s', (text, value) => {
    expect(readInstant(text)).toEqual({ ok: true, value })
  })

  it.each([
    ['2026-12-24T18:00:00', 'for UTC, use "2026-12-24T18:00:00Z"'],
    ['2026-12-24 18:00', 'for UTC, use "2026-12-24T18:00Z"'],
    ['2026-12-24T18:00:00+25:00', 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'],
    ['2026-12-24 18:00 CET', 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'],
    ['2026-02-30T00:00:00Z', 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'],
    ['2026-02-30', 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'],
    ['tomorrow', 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'],
    [20261224, 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'],
  ])('is not %s', (text, hint) => {
    expect(readInstant(text)).toEqual({ ok: false, reason: expect.stringContaining(hint) })
  })
})

describe('the file of a run', () => {
  const source = { checkIds, nowMs, file: null }

  it('is the one next to the configuration, if any', async () => {
    await using folder = await folderWith({ 'a/waivers.yaml': entry({}) })
    const { path: cwd } = folder
    const beside = await loadWaivers({ ...source, cwd, directory: `${cwd}/a` })
    expect(beside).toMatchObject({ file: 'a/waivers.yaml', waivers: [{ id: 'w' }] })
    expect(await loadWaivers({ ...source, cwd, directory: cwd })).toBeUndefined()
  })

  it('must exist if it is given', async () => {
    await using folder = await folderWith({})
    const { path: cwd } = folder
    await expect(loadWaivers({ ...source, cwd, directory: cwd, file: 'absent.yaml' })).rejects.toMatchObject({
      code: 'RP1013',
      message: 'absent.yaml: file not found',
    })
  })
})
