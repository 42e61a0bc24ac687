import { readFileSync, writeFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { Config as Oclif } from '@oclif/core'
import type { Report } from '@restate-preflight/engine'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import Check from '../src/commands/check.ts'
import Gate from '../src/commands/gate/gate.ts'
import { temporaryFolder } from './folder.ts'

let folder: Awaited<ReturnType<typeof temporaryFolder>>
let healthy: SimulatedCluster
let broken: SimulatedCluster

beforeAll(async () => {
  ;[folder, healthy, broken] = await Promise.all([temporaryFolder(), simulate(), simulate()])
  await broken.kill('n2')
  await broken.advance(120_000)
})
afterAll(() => Promise.all([healthy.stop(), broken.stop(), folder[Symbol.asyncDispose]()]))

/** Runs a command line in this process. `@` stands for the temporary folder. */
const run = async (line: string, addresses: readonly string[], config: object = {}) => {
  const settings = { clusters: { shop: { addresses } }, confirm: 'off', settle: 0, ...config }
  writeFileSync(folder.file('config.json'), JSON.stringify(settings))
  const [name, ...words] = `${line} --no-color --config @/config.json -o json=@/out.json`
    .split(' ')
    .map((word) => word.replace('@', folder.path))
  const oclif = await Oclif.load({ root: folder.path, pjson: { name: 'test', version: '0.0.0', oclif: {} } })
  using stdout = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  using stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  await new (name === 'gate' ? Gate : Check)(words, oclif).run()
  const { exitCode } = process
  process.exitCode = undefined
  return {
    exitCode,
    stdout: stdout.mock.calls.map(([text]) => String(text)).join(''),
    stderr: stderr.mock.calls.map(([text]) => String(text)).join(''),
    report: JSON.parse(readFileSync(folder.file('out.json'), 'utf8')) as Report,
  }
}

describe('a run that only writes files', () => {
  const lines = ['check', 'check -q', 'check --all', 'check --all -q', 'gate', 'gate -q']

  it.each(lines)('prints its finding once with %s', async (line) => {
    const { exitCode, stdout, stderr } = await run(line, broken.addresses.slice(0, 1))
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' })
    expect(stderr.match(/^HIGH +n2 \(N3\)/gm)).toHaveLength(1)
    expect(stderr.trimEnd().split('\n').at(-1)).toContain('exit 1')
  })

  it.each(lines)('prints why it is inconclusive with %s', async (line) => {
    const { exitCode, stderr } = await run(line, ['http://127.0.0.1:9'])
    expect(exitCode).toBe(3)
    expect(stderr).toContain('RP2101')
  })

  it.each(['check -q', 'check --all -q'])('passes quietly with %s', async (line) => {
    expect(await run(line, healthy.addresses)).toMatchObject({ exitCode: 0, stdout: '', stderr: '' })
  })
})

it.each(['pretty', 'junit'])('does not repeat a %s report that goes to stdout', async (format) => {
  expect(await run(`check -o ${format}`, broken.addresses)).toMatchObject({ exitCode: 1, stderr: '' })
})

describe('the history', () => {
  const withPolicy = (policy: object) => ({ profiles: { default: { policy } } })
  const required = withPolicy({ requireHistory: true })
  const record = (file: string, config?: object, cluster = healthy) =>
    run(`check --record --history @/${file} -o pretty`, cluster.addresses, config)
  const change = (file: string, sql: string): void => {
    using database = new DatabaseSync(folder.file(file))
    database.exec(sql)
  }

  it('is not missed by the first run, the second, or one without --record', async () => {
    const plain = await run('check -o pretty', healthy.addresses, required)
    for (const one of [plain, await record('new.db', required), await record('new.db', required)]) {
      expect(one).toMatchObject({ exitCode: 0, stderr: '', report: { grade: { letter: 'A' } } })
      expect(one.stdout).toMatch(/^✓/)
      expect(one.report.history).toBeUndefined()
    }
  })

  it('costs the tick and the A if it cannot be read, but not the exit code', async () => {
    const strict = withPolicy({ minCoverage: 1, requiredChecks: ['consistency/*'] })
    const { exitCode, stdout, report } = await record('.', { ...strict, failOnUnknown: 'any' })
    expect(exitCode).toBe(0)
    expect(stdout).toMatch(
      /^▲ .*the history could not be read[^]*\? consistency +\d+ passed · \d not checked[^]*RP1221/,
    )
    expect(report.grade.letter).toBeNull()
    expect(report.history).toMatchObject({ failed: 'read', error: { code: 'RP1221' } })
    expect(report.checks.find(({ id }) => id === 'consistency/metadata-not-edited')).toMatchObject({
      outcome: 'skipped',
      reason: expect.stringMatching(/^the history could not be read: RP1221 /) as string,
    })
  })

  it('makes the run and its saved report inconclusive if it is required', async () => {
    const { exitCode, report } = await record('.', required)
    expect(exitCode).toBe(3)
    writeFileSync(folder.file('saved.json'), JSON.stringify(report))
    expect((await run('gate --report @/saved.json', healthy.addresses, required)).exitCode).toBe(3)
    expect((await record('.', required, broken)).exitCode).toBe(1)
  })

  it.each<[string, number, object]>([
    ['audit', 3, {}],
    ['audit', 3, { audit: { extends: 'audit', policy: { minCoverage: 0.5 } } }],
    ['nightly', 3, { nightly: { extends: 'audit' } }],
    ['maintenance', 3, {}],
    ['pre-deploy', 0, {}],
    ['audit', 0, { audit: { extends: 'audit', policy: { requireHistory: false } } }],
  ])('that cannot be read ends %s with %i, given the profiles %j', async (profile, exitCode, profiles) => {
    const line = `check ${profile} --record --history @/. --fail-on high --fail-on-unknown required`
    expect((await run(line, healthy.addresses, { profiles })).exitCode).toBe(exitCode)
  })

  it('is missed once if its last snapshot is damaged', async () => {
    await record('damaged.db')
    change('damaged.db', `update latest set recording = x'00'`)
    expect(await record('damaged.db', required)).toMatchObject({
      exitCode: 3,
      report: { history: { failed: 'read', error: { code: 'RP1240' } } },
    })
    expect((await record('damaged.db', required)).exitCode).toBe(0)
  })

  it('only changes the result of a run that it does not store if it is required', async () => {
    await record('full.db')
    change('full.db', `create trigger refuse before insert on run begin select raise(abort, 'full'); end`)
    expect(await record('full.db')).toMatchObject({
      exitCode: 0,
      report: { grade: { letter: 'A' }, history: { failed: 'record', notChecked: [] } },
    })
    const { exitCode, stdout } = await record('full.db', required)
    expect(exitCode).toBe(3)
    expect(stdout).toContain('Inconclusive: the run could not be recorded')
  })
})

describe('a check that needs a closed port', () => {
  const id = 'services/calls-succeed'
  const gate = (config: object, flags = '') =>
    run(`check pre-deploy -o pretty${flags}`, healthy.addresses, config)
  const checks = { [id]: { required: true } }

  it('makes the gate inconclusive if it is required, until the printed flag leaves it out', async () => {
    const { exitCode, stdout } = await gate({ checks })
    expect(exitCode).toBe(3)
    expect(stdout.split('\n\n').at(-1)).toContain(`Inconclusive: ${id} had no result`)
    const [flag = ''] = /--skip\s+[\w/-]+/.exec(stdout) ?? []
    expect((await gate({ checks }, ` ${flag.replace(/\s+/, ' ')}`)).exitCode).toBe(0)
  })

  it('is not named if it is not required, or was left out on purpose', async () => {
    expect((await gate({})).stdout).not.toContain(id)
    expect((await gate({ checks }, ` --skip ${id}`)).stdout).not.toContain(id)
  })
})
