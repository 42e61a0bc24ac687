import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { continuation, fill, refuseWithoutNode } from '../src/commands/plan/run-plan.ts'
import { openState, removeState, saveState } from '../src/commands/plan/state-file.ts'

const node = { id: 'N2', name: 'n1', address: 'http://10.0.0.1:5122' }

describe('the command of a plan', () => {
  it('names the node', () => {
    expect(fill('ssh {name} restart {id} {address}', node)).toBe('ssh n1 restart N2 http://10.0.0.1:5122')
  })

  it.each(["n1; rm -rf '/'", '$(id)', 'n1 n2', '-oProxyCommand=id', 'n1{address}', ''])(
    'does not contain the name %j, which a shell could misread',
    (name) => {
      expect(() => fill('ssh {name}', { ...node, name })).toThrow(/could misread/)
      expect(fill('ssh {id}', { ...node, name })).toBe('ssh N2')
    },
  )

  it('is refused if it would do the same for each node', () => {
    expect(() => refuseWithoutNode('systemctl restart restate')).toThrow(/must contain the node/)
  })
})

describe('the state file of a plan', () => {
  const plan = { fingerprint: '42', to: null }
  const folder = mkdtempSync(join(tmpdir(), 'preflight-plan-'))
  afterAll(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'plan.json')

  it('continues the same plan, and refuses another one', () => {
    expect(openState(file, plan)).toEqual({ ...plan, done: [] })
    saveState(file, { ...plan, done: ['N2'] })
    expect(openState(file, plan).done).toEqual(['N2'])
    expect(() => openState(file, { ...plan, to: '1.8.1' })).toThrow(/another cluster or plan/)
    expect(() => openState(file, { ...plan, fingerprint: '43' })).toThrow(/another cluster or plan/)
    expect(continuation(file, ['N2'])).toContain('N2 is done')
    removeState(file)
    expect(openState(file, plan).done).toEqual([])
  })

  it('keeps a first node whose upgrade has not ended, without blocking another plan', () => {
    saveState(file, { ...plan, to: '1.8.1', done: [], begun: 'N2' })
    expect(openState(file, { ...plan, to: '1.8.1' }).begun).toBe('N2')
    expect(openState(file, plan)).toEqual({ ...plan, done: [] })
  })
})
