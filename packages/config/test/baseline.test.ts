import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { readWaivers, readWaiverSet } from '../src/waivers/read-waivers.ts'

describe('a baseline', () => {
  const text = readFileSync(
    new URL('../../../e2e/fixtures/releases/5edecae/baseline.json', import.meta.url),
    'utf8',
  )
  const baseline = JSON.parse(text) as { findings: object[] }
  const context = { checkIds: null, nowMs: 0 }
  const read = (changes: object) =>
    readWaiverSet(JSON.stringify({ ...baseline, ...changes }), 'b.json', context)

  it('accepts the findings of one kind together', () => {
    const second = { ...baseline.findings[0], severity: 'low', targets: [{ kind: 'node', id: 'N2' }] }
    expect(read({ findings: [...baseline.findings, second] }).waivers).toMatchObject([
      {
        severity: 'high',
        maxMagnitude: 2,
        targets: [{ id: 'N3' }, { id: 'N2' }],
        cluster: '10674283740549740217',
      },
    ])
  })

  it.each([
    [{ findings: [null] }, 'RP1226'],
    [{ findings: [{ ...baseline.findings[0], message: null }] }, 'RP1226'],
    [{ findings: [{ ...baseline.findings[0], targets: [{ kind: 'node', id: 'N2' }, null] }] }, 'RP1226'],
    [{ schemaVersion: 2 }, 'RP1225'],
  ])('is refused if it is invalid or newer (%#)', (changes, code) => {
    expect(() => read(changes)).toThrow(expect.objectContaining({ code }))
  })

  it('cannot be changed', () => {
    expect(() => readWaivers(text, 'b.json', context)).toThrow('a baseline cannot be changed')
  })
})
