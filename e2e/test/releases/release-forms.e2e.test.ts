import { describe, expect, it } from 'vitest'
import { preflight, problems, type Report } from '../../src/preflight.ts'
import { release } from './release.ts'
import { expectDescribed } from '../../src/schemas.ts'

/** The unit tests of `packages/cli/src/compat` have each flag and setting. These tests show that the command uses the translation. */
describe('what was written for 5edecae', () => {
  const files = release('5edecae')
  const { path } = files
  const down = ['--from', path('down.capture.json.gz')]
  const asJson = async (...args: readonly string[]) => {
    const { stdout, stderr, exitCode } = await preflight([...args, '-o', 'json'])
    expect(stdout, stderr).not.toBe('')
    return { report: JSON.parse(stdout) as Report, stderr, exitCode }
  }

  it('captures give the verdict of their time', async () => {
    const healthy = await asJson('check', '--from', path('healthy.capture.json.gz'))
    expect(healthy.report.cluster.lifecycle.state).toBe('serving')
    expect(problems(healthy.report).filter((text) => text.includes('node-alive'))).toEqual([])
    expect(healthy.exitCode, JSON.stringify(healthy.report.gate)).toBe(0)
    const { report, exitCode } = await asJson('check', ...down)
    expect(problems(report)).toContain('health/node-alive no-answer N3')
    expect(exitCode).toBe(1)
  })

  describe('reports', () => {
    it('are compared', async () => {
      const { stdout, stderr } = await preflight([
        'diff',
        path('healthy.report.json'),
        path('down.report.json.gz'),
      ])
      expect(stdout).toContain('No answer from N3')
      expect(stderr).toContain('has the report format 1')
    })

    it('decide a gate', async () => {
      const gate = (name: string, ...args: readonly string[]) =>
        preflight(['gate', '--report', path(name), ...args, '--', 'echo', 'deployed'])
      expect(await gate('healthy.report.json')).toMatchObject({
        exitCode: 0,
        stdout: 'deployed',
        stderr: expect.stringMatching(/lacks .*partition-makes-progress.* without them/u),
      })
      expect(await gate('healthy.report.json', 'health/partition-makes-progress')).toMatchObject({
        exitCode: 3,
      })
      expect(await gate('down.report.json', '-o', `html=${path('down.html')}`)).toMatchObject({ exitCode: 1 })
      expect(files.text('down.html')).toContain('No answer from N3')
    })

    it('keep every text and number, and match the current schema', async () => {
      const output = await preflight([
        'gate',
        '--report',
        path('down.report.json'),
        '--explain',
        '-o',
        'json',
      ])
      await expectDescribed(['check', '-o', 'json'], output.stdout)
      const {
        gate: _,
        schemaVersion: __,
        ...earlier
      } = files.json<Record<string, unknown>>('down.report.json')
      const lost: unknown[] = []
      JSON.stringify(earlier, (name, value: unknown) => {
        // `docs` was always the command `explain ID`.
        const isKept = typeof value === 'object' || name === 'docs'
        if (!isKept && !output.stdout.includes(JSON.stringify(value).replaceAll(/^"|"$/gu, '')))
          lost.push(value)
        return value
      })
      expect(lost).toEqual([])
    })

    it('are the source of waivers, which the earlier commands manage', async () => {
      const waiver = (...args: readonly string[]) =>
        preflight(['waiver', ...args, '--waivers', path('new.yaml')])
      const expires = new Date(Date.now() + 86_400_000).toISOString().replace(/\.\d+/u, '')
      const from = ['--from', path('down.report.json')]
      await waiver('add', 'health/node-alive', ...from, '--reason', 'in repair', '--expires', expires)
      expect(files.text('new.yaml')).toContain('fingerprint: health/node-alive:no-answer:node=N3')
      expect(files.text('new.yaml')).toContain(`expires: ${expires}`)
      expect(await waiver('expire', 'node-alive-N3')).toMatchObject({ exitCode: 0 })
      expect(files.text('new.yaml')).not.toContain('node-alive')
    })
  })

  it('waiver prune removes expired and unused waivers, but not in a dry run', async () => {
    const day = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10)
    const waivers = Object.entries({ expired: '2020-01-01', unused: day, used: day }).map(
      ([id, expires]) => `  - { id: ${id}, check: health/node-alive, reason: test, expires: ${expires} }\n`,
    )
    const file = files.write('prune.yaml', `waivers:\n${waivers.join('')}`)
    const entries = [{ id: 'unused', state: 'unused' }]
    const report = JSON.stringify({ ...files.json<object>('down.report.json'), waivers: { file, entries } })
    const prune = ['waiver', 'prune', '--waivers', file, '--from', files.write('uses.json', report)]
    expect((await preflight([...prune, '--dry-run'])).stdout).toContain('would remove expired, unused.')
    expect((await preflight(prune)).stdout).toContain('removed expired, unused.')
    expect(files.text('prune.yaml').match(/id: \w+/gu)).toEqual(['id: used'])
  })

  describe('baselines', () => {
    const alive = ['check', 'health/node-alive', ...down]

    it('do not accept new findings', async () => {
      await preflight(['baseline', 'write', '--from', path('healthy.report.json'), '-o', path('empty.json')])
      const outcome = await preflight([...alive, '--baseline', path('empty.json'), '--gate-on', 'new'])
      expect(outcome.exitCode).toBe(1)
    })

    it('are written and shown as before', async () => {
      const { stdout } = await preflight(['baseline', 'write', path('down.report.json')])
      expect(JSON.parse(stdout)).toEqual(files.json('baseline.json'))
      const shown = await preflight(['baseline', 'show', path('baseline.json')])
      expect(shown.stdout).toContain('high health/node-alive No answer from N3')
    })
  })

  it('a removed command exits with 2', async () => {
    const outcome = await preflight(['report', 'sign', path('down.report.json')])
    expect(outcome).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining('cosign') })
  })
})
