import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { loadWaiverEditing } from '@restate-preflight/config'
import { afterAll, describe, expect, it } from 'vitest'
import { openState, saveState } from '../src/commands/plan/state-file.ts'

const release = (path: string): string =>
  fileURLToPath(new URL(`../../../e2e/fixtures/releases/${path}`, import.meta.url))
const unknownVersion = expect.objectContaining({ code: 'RP1225' })

describe('the state of a plan', () => {
  const folder = mkdtempSync(join(tmpdir(), 'preflight-versions-'))
  afterAll(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'plan.json')
  const plan = { fingerprint: '5784560961798615019', to: null }

  it.each(['937a8ccf', 'version-1'])(
    'continues from the file of %s, and is saved with its version',
    (name) => {
      const state = openState(release(`${name}/restate-preflight-plan.json`), plan)
      expect(state).toMatchObject({ ...plan, done: ['N3'] })
      saveState(file, state)
      expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ version: 1, ...plan, done: ['N3'] })
    },
  )

  it('continues from the file of c7e92b09', () => {
    const ofShop = { ...plan, fingerprint: '9277706546717506456' }
    expect(openState(release('c7e92b09/restate-preflight-plan.json'), ofShop)).toMatchObject({ done: ['N3'] })
  })

  it('is refused if it is newer, whatever its fields are', () => {
    writeFileSync(file, '{ "version": 2, "steps": [] }')
    expect(() => openState(file, plan)).toThrow(unknownVersion)
  })
})

describe('a waiver file', async () => {
  const { readWaivers, withWaivers } = await loadWaiverEditing()
  const context = { checkIds: null, nowMs: Date.parse('2026-12-27') }
  const entry = { id: 'new', check: 'health/node-alive', reason: 'in repair', expires: '2026-12-31' }

  it.each([
    ['5edecae', 'platform', 'OPS-1', '2027-06-01'],
    ['937a8ccf', 'ops', 'OPS-7', '2027-01-09'],
    ['version-1', 'ops', 'OPS-7', '2027-01-09'],
  ])('of %s is read completely, and keeps its text when a waiver is added', (name, owner, ticket, day) => {
    const text = readFileSync(release(`${name}/waivers.yaml`), 'utf8')
    expect(readWaivers(text, name, context).waivers).toMatchObject([
      {
        id: 'node-alive-N3',
        check: 'health/node-alive',
        message: 'no-answer',
        targets: [{ kind: 'node', id: 'N3' }],
        severity: 'high',
        maxMagnitude: 1,
        cluster: expect.stringMatching(/^\d{19,20}$/u),
        reason: 'new disk is ordered',
        createdAt: expect.stringContaining('2026-12-26'),
        expiresAt: expect.stringContaining(day),
        owner,
        ticket,
      },
    ])
    expect(withWaivers(text, name, [entry], context).slice(0, text.length)).toBe(text)
  })

  it('starts with its version if it is new', () => {
    expect(withWaivers('', 'waivers.yaml', [entry], context)).toMatch(/^version: 1\nwaivers:\n/u)
  })

  it.each(['2', '0', '1.5', 'one'])(
    'is refused with the version %s, before its unknown settings',
    (version) => {
      expect(() => readWaivers(`version: ${version}\nrules: []`, 'waivers.yaml', context)).toThrow(
        unknownVersion,
      )
    },
  )
})
