// @module-tag commands
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { findFreePorts, startPostgres, whyNoPostgres } from '@restate-preflight/local-cluster'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { describe, expect, inject, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { repository } from '../../src/action-runner.ts'
import { eventually } from '../../src/eventually.ts'
import { blockOf, withAddress } from '../../src/guides.ts'
import { binary, fixture, preflight } from '../../src/preflight.ts'
import { renewRecording } from '../../src/recordings.ts'
import { program } from '../../src/program.ts'

const file = (name: string) => join(repository, 'docs/examples/recipes', name)
const text = (name: string) => readFile(file(name), 'utf8')
const recorded = (scenario: string) => join(repository, `packages/cli/test/recorded/${scenario}.json`)

const analyze = (process.env['PATH'] ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'systemd-analyze'))
  .find((path) => existsSync(path))

const promtool = program('promtool', 'promtool')

interface ComposeService {
  readonly command?: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  readonly ports?: readonly string[]
}

/** Runs the commands of the recipes unchanged, but on recorded snapshots. */
describe('the recipe', () => {
  it('for GitLab gives the job the exit code of the check', async () => {
    const { preflight: job } = parse(await text('gitlab-ci.yml')) as {
      readonly preflight: { readonly script: readonly [string] }
    }
    const [, args = ''] = /^npx --yes --package \S+\.tgz restate-preflight (.+)$/.exec(job.script[0]) ?? []
    for (const [scenario, exitCode] of [
      ['healthy', 0],
      ['node-killed', 1],
      ['no-contact', 3],
    ] as const) {
      expect(
        (await preflight(args.split(' ').toSpliced(2, 0, '--from', renewRecording(scenario)))).exitCode,
      ).toBe(exitCode)
    }
    const folder = inject('installation')
    expect(await readFile(join(folder, 'preflight.xml'), 'utf8')).toContain('<testsuite')
  })

  it('for systemd records its audit, and does not pass without its history', async () => {
    const [, command = ''] =
      /^ExecStart=\/usr\/bin\/env restate-preflight (.+)$/m.exec(await text('restate-preflight.service')) ??
      []
    await using cluster = await simulate()
    const cwd = await mkdtemp(fixture('systemd-'))
    const config = await blockOf('audit-a-cluster', '# restate-preflight.config.yaml')
    await writeFile(join(cwd, 'restate-preflight.yaml'), withAddress(config, cluster.node('n1').address))
    const args = command.replaceAll(/\/var\/lib\/restate-preflight\/|\/etc\//g, '').split(' ')
    expect(await preflight(args, { cwd })).toMatchObject({ exitCode: 0 })
    await writeFile(join(cwd, 'history.db'), 'not a database')
    expect(await preflight(args, { cwd })).toMatchObject({ exitCode: 3 })
  })

  // Skipped without systemd, for example on macOS and in small containers.
  it.skipIf(analyze === undefined)('for systemd has valid unit files', async () => {
    const units = [
      'restate-preflight.service',
      'restate-preflight.timer',
      'restate-preflight-serve.service',
    ].map(file)
    const { exitCode, all } = await execa(analyze ?? '', ['verify', ...units], {
      reject: false,
      all: true,
      timeout: 30_000,
    })
    expect({ exitCode, all }).toEqual({ exitCode: 0, all: '' })
  })

  // Skipped only if PostgreSQL is not installed, and never with CI=true. `npm run proof -- compose` starts the containers.
  it.skipIf(whyNoPostgres())('for Compose starts a worker that uses the database and the token', async () => {
    const { services } = parse(await text('compose.yaml'), { merge: true }) as {
      readonly services: Record<string, ComposeService>
    }
    const { command = [], environment, ports } = services['worker-2'] ?? expect.unreachable()
    await using postgres = await startPostgres()
    const database = new URL(await postgres.createDatabase())
    const { POSTGRES_USER: user } = services['postgres']?.environment ?? {}
    await postgres.query(database.href, `create database ${user}`)
    const folder = await mkdtemp(fixture('compose-'))
    await writeFile(
      join(folder, 'restate-preflight.config.yaml'),
      'clusters: { shop: { addresses: [127.0.0.1:1] } }',
    )
    const [port] = await findFreePorts(1)
    const outside = (value: string) =>
      value
        .replace(/^\/config\//, `${folder}/`)
        .replace(`0.0.0.0:${ports?.[0]?.split(':').at(-1)}`, `127.0.0.1:${port}`)
        .replace('@postgres/', `@${database.host}/`)
        .replace(/^\$\{POSTGRES_PASSWORD.*/, postgres.password)
    const env = Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, outside(value)]))
    const worker = execa(binary(), command.map(outside), {
      env: { ...env, RESTATE_PREFLIGHT_TOKEN: 's3cr3t' },
      reject: false,
    })
    onTestFinished(() => void worker.kill('SIGKILL'))
    const status = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).status
    await expect.poll(() => status('/readyz'), eventually).toBe(200)
    expect(await status('/')).toBe(401)
    const tables = `select count(*) from pg_tables where schemaname = 'restate_preflight' and tablename = 'run'`
    expect(await postgres.query(new URL(`/${user}`, database).href, tables)).toEqual(['1'])
  })

  it('for Prometheus and Grafana only uses metrics and labels that exist', async () => {
    const { stdout } = await preflight(['check', '--from', recorded('node-killed'), '-o', 'prometheus'])
    const { groups } = parse(await text('prometheus-rules.yaml')) as {
      readonly groups: readonly { readonly rules: readonly { readonly expr: string }[] }[]
    }
    const { panels } = JSON.parse(await text('grafana-dashboard.json')) as {
      readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[]
    }
    const used = [...groups.flatMap(({ rules }) => rules), ...panels.flatMap(({ targets }) => targets)]
    const selectors = used.flatMap(({ expr }) => [
      ...expr.matchAll(/(restate_preflight_\w+)(?:\{([^}]*)\})?/g),
    ])
    const missing = selectors.filter(([, name = '', matchers = '']) => {
      const labels = [...matchers.matchAll(/(\w+)[!=]/g)].map(([, label = '']) => label)
      return !stdout
        .split('\n')
        .some((line) => line.startsWith(`${name}{`) && labels.every((label) => line.includes(`${label}="`)))
    })
    // Each new pod of `serve` would otherwise add a line with the same name.
    for (const { expr } of panels.flatMap(({ targets }) => targets)) expect(expr).toMatch(/^max by \(cluster/)
    expect(selectors.length).toBeGreaterThan(5)
    // Only `serve` has these, and its test looks for them.
    // The recording has no calls. The tests of the dashboard and of a weak store look for their metrics.
    expect(missing.map(([selector]) => selector).filter((one) => !/_handler_|_store_/.test(one))).toEqual([
      'restate_preflight_run_max_age_seconds',
      'restate_preflight_audit_passed',
      'restate_preflight_serve_up',
      'restate_preflight_alert_failures_total',
    ])
  })

  // Skipped only if there is no promtool, and never with CI=true.
  it.skipIf(promtool.skip !== undefined)(
    'for Prometheus is accepted by promtool, with the metrics',
    async () => {
      if (promtool.skip !== undefined) return
      await execa(promtool.path, ['check', 'rules', file('prometheus-rules.yaml')], { timeout: 30_000 })
      const { stdout } = await preflight(['check', '--from', recorded('node-killed'), '-o', 'prometheus'])
      // It prints metrics with unusual names or without a description.
      const linted = await execa(promtool.path, ['check', 'metrics'], {
        input: `${stdout}\n`,
        all: true,
        timeout: 30_000,
      })
      expect(linted.all).toBe('')
    },
  )

  it.each([
    ['healthy', 0, 'RESTATE OK'],
    ['node-killed', 2, 'RESTATE CRITICAL'],
    ['no-contact', 3, 'RESTATE UNKNOWN'],
    ['nothing', 3, 'RESTATE UNKNOWN'],
  ])('for Nagios prints the right status for %s, before any warning', async (scenario, exitCode, word) => {
    // Checks the recording instead of the address that the script passes.
    const bin = await mkdtemp(fixture('nagios-'))
    const command = join(inject('installation'), 'node_modules/.bin/restate-preflight')
    const stub = `#!/bin/sh\necho A warning >&2\nexec ${command} check --from "${recorded(scenario)}" -o nagios\n`
    await writeFile(join(bin, 'restate-preflight'), stub, { mode: 0o755 })
    const done = await execa(file('check_restate.sh'), ['http://127.0.0.1:1'], {
      reject: false,
      timeout: 30_000,
      env: { PATH: `${bin}:${process.env['PATH'] ?? ''}` },
    })
    expect(done.exitCode).toBe(exitCode)
    expect(done.stdout).toMatch(new RegExp(`^${word} - [^]*\nA warning`))
  })
})
