import { describe, expect, it } from 'vitest'
import { readWaivers, withoutWaivers, withWaivers } from '../src/waivers/editing.ts'

const context = { checkIds: ['health/node-alive'], nowMs: Date.parse('2026-11-24T12:00:00Z') }
const file = 'waivers.yaml'

const text = `# what we know
waivers:
  # rack 2
  - id: old
    check: health/node-alive # all of them
    reason: it was so
    expires: 2026-12-01T00:00:00Z

  - id: other
    fingerprint: health/node-alive:no-answer:node=N3
    reason: "a long reason, which stays on the one line that it was written on, however long that line is"
    expires: 2026-12-02T00:00:00Z
`

const entry = {
  id: 'new',
  check: 'health/node-alive',
  targets: ['node=N3'],
  reason: 'a disk: ordered',
  expires: '2026-12-24T18:00:00Z',
  cluster: '9223372036854775809',
}

const failure = (action: () => unknown) => {
  try {
    return action()
  } catch (error) {
    const { code, message } = error as { readonly code?: string; readonly message: string }
    return `${code} ${message}`
  }
}

describe('a waiver is added', () => {
  it('at the end, without other changes', () => {
    expect(withWaivers(text, file, [entry], context)).toBe(`${text}  - id: new
    check: health/node-alive
    targets:
      - node=N3
    reason: "a disk: ordered"
    expires: 2026-12-24T18:00:00Z
    cluster: "9223372036854775809"
`)
  })

  it.each([
    ['a missing file', ''],
    ['an empty list', 'waivers: []\n'],
    ['a missing list', 'waivers:\n'],
    ['a file with only comments', '# nothing yet\n'],
  ])('to %s', (_, before) => {
    const after = withWaivers(before, file, [entry], context)
    expect(readWaivers(after, file, context)).toMatchObject({ waivers: [{ id: 'new' }] })
    expect(after).toContain(before.startsWith('#') ? '# nothing yet' : 'waivers:\n  - id: new')
  })

  it.each([
    ['no reason', { reason: '' }, 'RP1015 reason: it is empty'],
    ['an ID that is already used', { id: 'old' }, 'RP1015 waivers.yaml already has a waiver with the ID old'],
    ['an unknown check', { check: 'health/x' }, 'RP1015 check: unknown check "health/x"'],
  ])('but not with %s', (_, change, message) => {
    expect(failure(() => withWaivers(text, file, [{ ...entry, ...change }], context))).toBe(message)
  })

  it.each([
    ['too many waivers', 999, {}, '1,000 waivers'],
    ['too many bytes', 400, { reason: 'ü'.repeat(1_400) }, '1 MiB'],
    [
      'too many values',
      400,
      { targets: Array.from({ length: 80 }, (_, id) => `log=${id}`) },
      '30,000 values',
    ],
  ])('but not if the file would have %s to be read again', (_, count, change, limit) => {
    const entries = Array.from({ length: count }, (_, index) => ({ ...entry, ...change, id: `w${index}` }))
    expect(failure(() => withWaivers(text, file, entries, context))).toBe(
      `RP1026 After this change, waivers.yaml exceeds the limit for a waiver file: ${limit}. The file is unchanged.`,
    )
  })

  it('up to the limit', () => {
    const entries = Array.from({ length: 998 }, (_, index) => ({ ...entry, id: `w${index}` }))
    expect(readWaivers(withWaivers(text, file, entries, context), file, context).waivers).toHaveLength(1_000)
  })

  it('but not to another kind of file', () => {
    expect(failure(() => withWaivers('- id: a\n', file, [entry], context))).toMatch(/^RP1014 /)
  })
})

describe('waivers are removed', () => {
  it('without changes to the others', () => {
    const after = withoutWaivers(text, file, new Set(['other']), context)
    expect(after).toBe(text.slice(0, text.indexOf('\n  - id: other')))
  })

  it('only if they exist', () => {
    expect(failure(() => withoutWaivers(text, file, new Set(['none']), context))).toBe(
      'RP1016 waivers.yaml has no waiver "none".',
    )
  })

  it('including the last one', () => {
    const after = withoutWaivers(text, file, new Set(['old', 'other']), context)
    expect(readWaivers(after, file, context)).toMatchObject({ waivers: [] })
  })
})

describe('a file with anchors', () => {
  const shared = `waivers:
  - &first { id: a, check: health/node-alive, reason: r, expires: 2026-12-01 }
  - { <<: *first, id: b }
  - { <<: *first, id: c }
`

  it('keeps its other waivers if the one with the anchor is removed', () => {
    const rest = withoutWaivers(shared, file, new Set(['a']), context)
    expect(readWaivers(rest, file, context).waivers).toEqual(
      readWaivers(shared, file, context).waivers.slice(1),
    )
  })

  it('keeps its aliases and line endings if a waiver is added', () => {
    const windows = shared.replaceAll('\n', '\r\n')
    expect(withWaivers(windows, file, [entry], context).slice(0, windows.length)).toBe(windows)
  })
})
