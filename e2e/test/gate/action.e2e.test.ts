// @module-tag commands
import { copyFile, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { validateAction } from '@action-validator/core'
import { beforeAll, describe, expect, inject, it } from 'vitest'
import {
  readAction,
  repository,
  runAction,
  type Action,
  type ActionRun,
  type Done,
} from '../../src/action-runner.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { renewRecording } from '../../src/recordings.ts'

const recorded = (scenario: string) => join(repository, `packages/cli/test/recorded/${scenario}.json`)

let action: Action
let installed: Done
beforeAll(async () => {
  action = await readAction()
  const { results } = await runAction(
    action,
    { version: inject('tarball'), from: 'nothing.json' },
    inject('installation'),
  )
  const install = results.get('install')
  expect(install?.get('folder')).toBeDefined()
  installed = new Map(install === undefined ? [] : [['install', install]])
})

/** Everything after the installation. */
const run = (inputs: Readonly<Record<string, string>>): Promise<ActionRun> =>
  runAction(action, inputs, inject('installation'), { done: installed })

describe('the action', () => {
  it('is a valid GitHub action', async () => {
    const { errors } = validateAction(await readFile(join(repository, 'action.yml'), 'utf8'))
    expect(errors).toEqual([])
  })

  it('passes every input in the environment and never inserts it into a script', () => {
    expect(action.runs.steps.filter(({ run: script }) => script.includes('${{'))).toEqual([])
    const used = action.runs.steps.flatMap(({ env }) =>
      Object.values(env).flatMap((value) => /inputs\.([\w-]+)/.exec(value)?.[1] ?? []),
    )
    expect(used.sort()).toEqual(Object.keys(action.inputs).sort())
  })

  it('installs once for all steps of a job', async () => {
    const folder = installed.get('install')?.get('folder') ?? ''
    const inputs = { version: inject('tarball'), from: recorded('healthy') }
    const { exitCode, results, logs } = await runAction(action, inputs, inject('installation'), {
      runnerTemp: dirname(folder),
    })
    expect([exitCode, results.get('install')?.get('folder'), logs['install']]).toEqual([0, folder, ''])
  })

  it('names the package that Node.js lacks on the runner', async () => {
    const folder = await mkdtemp(fixture('runner-'))
    const error = 'node: error while loading shared libraries: libatomic.so.1: cannot open shared object file'
    await writeFile(join(folder, 'node'), `#!/bin/sh\necho '${error}' >&2\nexit 127`, { mode: 0o755 })
    const job = { cwd: folder, env: { PATH: `${folder}:${process.env['PATH']}` } }
    const { exitCode, logs } = await runAction(action, {}, inject('installation'), { job })
    expect([exitCode, logs['install']]).toEqual([
      2,
      expect.stringMatching(/^::error .*apt-get install -y libatomic1/m),
    ])
  })

  it('passes for a healthy cluster and reports it', async () => {
    const { exitCode, outputs, summary, logs } = await run({
      from: recorded('healthy'),
      profile: 'pre-deploy',
    })
    expect({ exitCode, outputs: { ...outputs, report: '' } }).toEqual({
      exitCode: 0,
      outputs: {
        verdict: 'ok',
        grade: 'A',
        coverage: '1',
        answer: '',
        result: '',
        previous: '',
        rollback: '',
        'exit-code': '0',
        report: '',
      },
    })
    expect(JSON.parse(await readFile(outputs['report'] ?? '', 'utf8'))).toMatchObject({ verdict: 'ok' })
    expect(summary).toContain('restate-preflight')
    expect(logs['check']).toMatch(/^✓ shop: the nodes are healthy /m)
    expect(logs['check']).not.toMatch(/^::(?:error|warning)/m)
  })

  it('fails for an unhealthy cluster, with annotations, a summary and all outputs', async () => {
    const { exitCode, outputs, summary, logs } = await run({ from: recorded('node-killed') })
    expect(exitCode).toBe(1)
    expect(outputs).toMatchObject({ verdict: 'failing', grade: 'D', 'exit-code': '1' })
    expect(logs['check']).toMatch(
      /^::error title=high health\/node-alive \(node \w+ \(N3\)\)::\w+ \(N3\) does not answer/m,
    )
    expect(summary).toContain('health/node-alive')
  })

  it('does not fail the job with fail: false, but still reports the findings', async () => {
    const { exitCode, outputs, logs } = await run({ from: recorded('node-killed'), fail: 'false' })
    expect({ exitCode, code: outputs['exit-code'] }).toEqual({ exitCode: 0, code: '1' })
    expect(logs['check']).toContain('::error')
  })

  it('enforces a freeze with gate and with profile', async () => {
    const config = fixture('action-freeze.json')
    await copyFile(join(repository, 'docs/examples/house-rules.ts'), fixture('action-rules.mts'))
    const exitCodeOf = async (inputs: Readonly<Record<string, string>>, messages = {}) => {
      const checks = {
        'acme/fsync-is-on': 'off',
        'acme/no-freeze': { options: { from: '2000-01-01', until: '2999-01-01' }, messages },
      }
      await writeFile(
        config,
        JSON.stringify({ plugins: ['./action-rules.mts'], enforceCustomChecks: true, checks }),
      )
      const { exitCode, summary } = await run({ ...inputs, from: renewRecording('healthy'), config })
      return [exitCode, summary.includes('Changes are frozen')]
    }
    expect(await exitCodeOf({ gate: 'pre-deploy' })).toEqual([1, true])
    expect(await exitCodeOf({ gate: 'pre-deploy' }, { reported: 'low' })).toEqual([0, true])
    expect(await exitCodeOf({ profile: 'pre-deploy' })).toEqual([1, true])
    expect(await exitCodeOf({ gate: 'pre-deploy', service: 'Cart' })).toEqual([1, true])
    expect(await exitCodeOf({ gate: 'maintenance', service: 'Cart' })).toEqual([2, false])
    expect(await exitCodeOf({ gate: '--help' })).toEqual([2, false])
  })

  it('passes its inputs to the command', async () => {
    const { exitCode, outputs } = await run({
      from: recorded('node-killed'),
      'fail-on': 'critical',
      'fail-on-unknown': 'never',
      select: 'health,consistency',
    })
    expect({ exitCode, verdict: outputs['verdict'] }).toEqual({ exitCode: 0, verdict: 'degraded' })
  })

  it('lets a command run for as long as it needs', async () => {
    const cwd = await mkdtemp(fixture('fast-runner-'))
    // On this runner, an hour passes in 4 ms for whatever limits a child process.
    await writeFile(
      join(cwd, 'fast.cjs'),
      `const processes = require('node:child_process')
      const { spawnSync } = processes
      processes.spawnSync = (file, args, options) =>
        spawnSync(file, args, { ...options, timeout: options?.timeout && Math.ceil(options.timeout / 1e6) })`,
    )
    const job = { cwd, env: { NODE_OPTIONS: '--require ./fast.cjs' } }
    const inputs = { from: recorded('healthy'), timeout: '1h' }
    const { exitCode, outputs } = await runAction(action, inputs, cwd, { done: installed, job })
    expect({ exitCode, verdict: outputs['verdict'] }).toEqual({ exitCode: 0, verdict: 'ok' })
  })

  it.each([
    ['since', 'Invalid time for --since'],
    ['overlap', 'Invalid duration for --overlap'],
    ['proxy', 'Invalid proxy in --proxy'],
  ])('passes %s to verify', async (name, error) => {
    const { logs } = await run({ verify: 'Cart', 'admin-url': 'http://127.0.0.1:1', [name]: 'not valid' })
    expect(logs['check']).toContain(error)
  })

  it('reads the cluster at the input addresses', async () => {
    // Nothing listens on this port. An unreachable address in the report shows that it was used.
    const closedPort = 'http://127.0.0.1:9'
    const { exitCode, outputs } = await run({ addresses: closedPort, timeout: '5s' })
    expect({ exitCode, verdict: outputs['verdict'] }).toEqual({ exitCode: 3, verdict: 'inconclusive' })
    const report = JSON.parse(await readFile(outputs['report'] ?? '', 'utf8')) as object
    expect(report).toMatchObject({ run: { addresses: [closedPort] } })
  })

  it('fails only for new findings if waivers accept the others', async () => {
    const { outputs } = await run({ from: recorded('node-killed') })
    const waivers = join(inject('installation'), 'known.yaml')
    await preflight([
      ...['waiver', 'add', '--all', '--from', outputs['report'] ?? '', '--waivers', waivers],
      ...['--for', '30d', '--reason', 'known'],
    ])
    // The recording is older than the waivers, so they are applied as of its time.
    expect((await run({ from: recorded('node-killed'), waivers })).exitCode).toBe(0)
    expect((await run({ from: recorded('quorum-lost'), waivers })).exitCode).toBe(1)
  })

  it('writes SARIF to the given file', async () => {
    const sarif = join(inject('installation'), 'preflight.sarif')
    await run({ from: recorded('node-killed'), sarif })
    expect(JSON.parse(await readFile(sarif, 'utf8'))).toMatchObject({
      version: '2.1.0',
      runs: [{ results: expect.arrayContaining([expect.objectContaining({ ruleId: 'health/node-alive' })]) }],
    })
  })

  it('never reports invalid usage or an unreadable file as a pass', async () => {
    const { exitCode, outputs, summary } = await run({ from: 'nothing.json', fail: 'true' })
    expect(exitCode).toBe(2)
    expect(outputs).toEqual({
      verdict: '',
      grade: '',
      coverage: '',
      answer: '',
      result: '',
      previous: '',
      rollback: '',
      'exit-code': '2',
      report: '',
    })
    expect(summary).toContain('nothing was checked')
  })

  it('is safe from injection through inputs', async () => {
    const proof = join(inject('installation'), 'proof')
    const code = `$(touch ${proof}) \`touch ${proof}\` "; touch ${proof}; " '; touch ${proof}; '`
    for (const text of [code, '--help', 'x\nverdict=ok']) {
      const { exitCode, outputs } = await run({ from: text, profile: text, select: text })
      expect({ exitCode, verdict: outputs['verdict'] }).toEqual({ exitCode: 2, verdict: '' })
    }
    const { exitCode } = await runAction(action, { version: `x; touch ${proof}` }, inject('installation'))
    expect(exitCode).toBe(2)
    expect(existsSync(proof)).toBe(false)
  })

  it('shows a hostile node address as text, not as a command or markup', async () => {
    const text = await readFile(recorded('node-killed'), 'utf8')
    const { nodes } = JSON.parse(text) as { readonly nodes: readonly { readonly address: string }[] }
    const odd = text.replaceAll(nodes.at(-1)?.address ?? '', 'http://x%0A::error::|<b>.example:1')
    const file = join(inject('installation'), 'odd.json')
    await writeFile(file, odd)
    const { logs, summary } = await run({ from: file })
    // After this marker, the runner ignores workflow commands.
    const [commands, page] = logs['check']?.split(/^::stop-commands::.*$/m) ?? []
    expect(commands).toContain('%250A')
    expect(page).toContain('::error::')
    expect(commands?.split('\n').filter((line) => line.startsWith('::error::'))).toEqual([])
    expect(summary.replaceAll(/`[^`]*`/g, '')).not.toContain('<b>')
  })
})
