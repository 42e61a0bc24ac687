import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { resolveSettings } from '@restate-preflight/config'
import { facts, valueOf } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { continuation, fill, refuseWithoutNode, runPlan } from '../src/commands/plan/run-plan.ts'
import { openState, removeState, saveState } from '../src/commands/plan/state-file.ts'
import type { CommandRun } from '../src/running/command-run.ts'
import { temporaryFolder } from './folder.ts'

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
    expect(() => refuseWithoutNode('ssh {name} systemctl restart restate')).not.toThrow()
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

  it('keeps that node from the plan of another cluster', () => {
    saveState(file, { ...plan, to: '1.8.1', done: [], begun: 'N2' })
    expect(() => openState(file, { fingerprint: '43', to: '1.8.1' })).toThrow(/another cluster or plan/)
  })
})

describe('a plan with a command', () => {
  const runOn = async (builder: ClusterBuilder, done: readonly string[] = []) => {
    await using folder = await temporaryFolder()
    const stateFile = folder.file('plan.json')
    const snapshot = builder.build()
    const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint ?? null
    if (done.length > 0) saveState(stateFile, { fingerprint, to: null, done })
    const runStep = vi.fn(async () => 1)
    const run = {
      open: async () => ({
        live: false,
        collect: async () => snapshot,
        [Symbol.asyncDispose]: async () => {},
      }),
      signal: new AbortController().signal,
      streams: { stderr: { isTerminal: true } },
      progress: { done: () => {}, blocked: () => {} },
      runStep,
    } as unknown as CommandRun
    const loaded = { config: {}, file: null, directory: folder.path, origin: 'none', source: null } as const
    using _stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const { report } = await runPlan(run, {
      settings: resolveSettings({ flags: {}, env: {}, config: loaded }),
      config: {},
      checks: [],
      tool: { name: 'restate-preflight', version: '0.0.0' },
      to: undefined,
      command: 'restart {id}',
      waitMs: 0,
      downtimeMs: 120_000,
      accepted: [],
      stateFile,
    })
    return { exitCode: report.exitCode, restarts: runStep.mock.calls.length, hasState: existsSync(stateFile) }
  }

  it('restarts no node if the last one would not start again', async () => {
    const builder = clusterBuilder({ nodes: 5 }).change(facts.nodesConfiguration, (value) => ({
      ...value,
      nodes: value.nodes.map((one) => (one.id === 1 ? { ...one, storageState: 'disabled' as const } : one)),
    }))
    expect(await runOn(builder)).toEqual({ exitCode: 5, restarts: 0, hasState: false })
  })

  it('removes its state when all nodes are done, so that the next plan starts again', async () => {
    expect(await runOn(clusterBuilder(), ['N1', 'N2', 'N3'])).toEqual({
      exitCode: 0,
      restarts: 0,
      hasState: false,
    })
  })
})
