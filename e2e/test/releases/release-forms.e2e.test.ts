import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { listen } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import { fixture, preflight, problems, type Report } from '../../src/preflight.ts'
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

    it('accept known findings, with the settings of the configuration', async () => {
      // The folder also has waivers, which would accept the same finding.
      const none = ['--waivers', files.write('none.yaml', 'waivers: []')]
      const config = [...alive, '--config', path('old.config.yaml'), ...none]
      const { report, stderr, exitCode } = await asJson(...config)
      expect(exitCode).toBe(0)
      expect(report.findings).toMatchObject([{ waiver: { reason: 'known in the baseline' } }])
      expect(stderr.match(/(?<=old\.config\.yaml: )\w+/gu)).toEqual([
        'isolate',
        'rpcTimeout',
        'baseline',
        'gateOn',
      ])
      expect((await preflight([...config, '--gate-on', 'all'])).exitCode).toBe(1)
      expect((await preflight(['config', 'validate', '--config', path('old.config.yaml')])).exitCode).toBe(0)
    })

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

  it('the removed formats are written, and the help does not list them', async () => {
    const formats = ['short', 'ndjson', 'tap', 'openmetrics']
    const outputs = formats.flatMap((format) => ['-o', `${format}=${path(format)}`])
    const { exitCode, stderr } = await preflight(['check', ...down, ...outputs, '--isolate', '--budget', '9'])
    expect(exitCode).toBe(1)
    expect(stderr.match(/(?<=^Deprecated: the format )\w+/gmu)).toEqual(formats)
    expect(files.text('short')).toMatch(
      /^high health\/node-alive node:N3 [^]*^verdict failing degraded .*\n$/mu,
    )
    const events = files.text('ndjson').trim().split('\n')
    const types = events.map((line) => (JSON.parse(line) as { type: string }).type)
    expect([...new Set(types)]).toEqual(['run', 'node', 'check', 'finding', 'error', 'verdict'])
    expect(files.text('tap')).toMatch(/^TAP version 14\n[^]*^ {4}not ok \d+ - health\/node-alive: /mu)
    expect(files.text('tap')).toMatch(/^not ok \d - health$/mu)
    expect(files.text('openmetrics')).toMatch(/^# TYPE (\w+) info\n\1_info\{[^]*\n# EOF\n$/mu)
    const help = await preflight(['check', '--help'])
    expect(help.stdout).not.toMatch(/ndjson|openmetrics|baseline|isolate|budget/u)
  })

  it.for(['check', 'gate'])('a quiet %s only names deprecated forms if it does not pass', async (name) => {
    // Not next to the waivers of that release, which accept the node that is down.
    const config = fixture('no-unit.yaml')
    writeFileSync(config, 'timeout: 30000')
    const line = [name, '--isolate', '--config', config, '-o', `tap=${path('tap')}`]
    const healthy = [...line, '--from', path('healthy.capture.json.gz'), 'health/node-alive']
    expect(await preflight([...healthy, '-q'])).toMatchObject({ exitCode: 0, stdout: '', stderr: '' })
    for (const args of [healthy, [...line, ...down, '-q']]) {
      const { stderr } = await preflight(args)
      expect(stderr).toMatch(
        /^Deprecated: --isolate[^]*^Deprecated: .*timeout[^]*^Deprecated: the format tap/mu,
      )
    }
  })

  it('a check with needs and evaluate runs', async () => {
    const config = files.write('plugin.yaml', 'plugins: [./old-plugin.mjs]')
    const { report, stderr } = await asJson('check', 'acme', '--config', config, ...down)
    expect(report.findings).toMatchObject([
      {
        check: 'acme/enough-workers',
        message: 'few',
        severity: 'medium',
        summary: 'only 3 workers',
        details: 'Required: five workers. Found: 3.',
        impact: 'There is less room for load than planned.',
        actions: [{ text: 'Start more workers.' }],
      },
    ])
    expect(stderr).toMatch(/^Deprecated: \.\/old-plugin\.mjs .* should, facts and run/u)
  })

  describe('a plugin with a collector', () => {
    const configFor = (url: string) => {
      const collectors = { 'acme.status': { options: { url } } }
      const config = { plugins: [fixture('earlier-collector.mjs')], collectors }
      return ['--config', files.write('collector.json', JSON.stringify(config))]
    }

    it('reads its fact for each node', async () => {
      await using cluster = await simulate({ nodes: 3 })
      const answers: Record<string, string> = { '/N1': '{"state":"ok"}', '/N2': '{"state":"stuck"}' }
      await using agent = createServer(({ url = '' }, response) => response.end(answers[url] ?? 'not JSON'))
      const config = configFor(`http://${await listen(agent)}`)
      const { report } = await asJson('check', 'acme', '-s', cluster.addresses.join(), ...config)
      expect(report.findings).toMatchObject([
        { summary: '1 of 2 agents is broken', targets: [{ id: 'N2' }], magnitude: 3 },
      ])
      expect(report.checks.find(({ id }) => id === 'acme/agents-work')).toMatchObject({
        unknown: [{ target: { id: 'N3' }, error: { code: 'RP5003' } }],
      })
    })

    it('shows its page with the current header only', async () => {
      const { stdout } = await preflight(['checks', 'show', 'acme/agents-work', ...configFor('')])
      expect(stdout).toMatch(/^# acme\/agents-work\n[^]*Agents send logs\.$/u)
      expect(stdout).not.toContain('Stored header')
    })

    it('is refused if it needs TCP', async () => {
      const outcome = await preflight(['checks', 'list', ...configFor('')], {
        env: { EFFECT: 'tcp-exchange' },
      })
      expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/RP1040[^]*over HTTP/u) })
    })
  })

  it('a removed command exits with 2', async () => {
    const outcome = await preflight(['report', 'sign', path('down.report.json')])
    expect(outcome).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining('cosign') })
  })
})
