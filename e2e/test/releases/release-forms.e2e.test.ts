// @module-tag commands
import { describe, expect, it } from 'vitest'
import { preflight, problems, type Report } from '../../src/preflight.ts'
import { stopClockAt } from '../../src/recordings.ts'
import { release } from './release.ts'
import { expectDescribed } from '../../src/schemas.ts'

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
      const { stdout } = await preflight(['diff', path('healthy.report.json'), path('down.report.json.gz')])
      expect(stdout).toContain('No answer from N3')
    })

    it('decide a gate', async () => {
      const gate = (name: string, ...args: readonly string[]) =>
        preflight(['gate', '--report', path(name), ...args], { env: stopClockAt(files.json<Report>(name)) })
      expect(await gate('healthy.report.json')).toMatchObject({
        exitCode: 0,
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

    it('are the source of waivers', async () => {
      const waiver = (...args: readonly string[]) =>
        preflight(['waiver', ...args, '--waivers', path('new.yaml')])
      const expires = new Date(Date.now() + 86_400_000).toISOString().replace(/\.\d+/u, '')
      const from = ['--from', path('down.report.json')]
      await waiver('add', 'health/node-alive', ...from, '--reason', 'in repair', '--until', expires)
      expect(files.text('new.yaml')).toContain('fingerprint: health/node-alive:no-answer:node=N3')
      expect(files.text('new.yaml')).toContain(`expires: ${expires}`)
      expect(await waiver('remove', 'node-alive-N3')).toMatchObject({ exitCode: 0 })
      expect(files.text('new.yaml')).not.toContain('node-alive')
    })
  })

  it('a baseline accepts only its findings as a waiver file', async () => {
    const alive = ['check', 'health/node-alive', ...down, '--waivers']
    const empty = JSON.stringify({ ...files.json<object>('baseline.json'), findings: [] })
    expect(await preflight([...alive, path('baseline.json')])).toMatchObject({ exitCode: 0 })
    expect(await preflight([...alive, files.write('empty.json', empty)])).toMatchObject({ exitCode: 1 })
    expect((await preflight(['waiver', 'list', '--waivers', path('baseline.json')])).stdout).toContain(
      'health/node-alive',
    )
  })
})
