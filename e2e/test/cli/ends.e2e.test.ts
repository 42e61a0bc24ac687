// @module-tag commands
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'
import { renewRecording } from '../../src/recordings.ts'

/** A recorded cluster is enough, because the end of the process does not depend on the cluster. */
const healthy = fileURLToPath(new URL('../../../packages/cli/test/recorded/healthy.json', import.meta.url))

/** Foreign code that runs in the process. */
const preloaded = (code: string) => ({
  env: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code)}` },
})

describe.concurrent('a run', () => {
  it.each([
    ['throws', `setTimeout(() => { throw new Error('boom') })`],
    ['rejects', `setTimeout(() => { Promise.reject(new Error('boom')) })`],
    ['rejects with a string', `setTimeout(() => { Promise.reject('boom') })`],
  ])('reports an internal error if something %s and nothing catches it', async (_, code) => {
    const { exitCode, stderr } = await preflight(['check', '--from', healthy], preloaded(code))
    expect(stderr).toMatch(/RP9001 internal error[^]*boom/)
    expect(exitCode).toBe(70)
  })

  it('reports a plugin that ends the process, because its exit code would mean that the checks passed', async () => {
    await writeFile(fixture('exits.mjs'), 'process.exit(0)')
    await writeFile(fixture('exits.config.json'), JSON.stringify({ plugins: ['./exits.mjs'] }))
    const { exitCode, stderr } = await preflight([
      ...['check', '--from', healthy, '--config', 'exits.config.json'],
    ])
    expect(stderr).toMatch(/the process ended before the command had finished[^]*exits\.mjs:1:/)
    expect(exitCode).toBe(70)
  })

  it('prints what a plugin logs to stderr, and only the report to stdout', async () => {
    await writeFile(
      fixture('logs.mjs'),
      `import { definePlugin } from 'restate-preflight'\nconsole.log('debug')\nexport default definePlugin('logs', [])`,
    )
    await writeFile(fixture('logs.config.json'), JSON.stringify({ plugins: ['./logs.mjs'] }))
    const { stdout, stderr } = await preflight([
      ...['check', '--from', healthy, '--config', 'logs.config.json', '-o', 'json'],
    ])
    expect(stderr).toContain('debug')
    expect(JSON.parse(stdout)).toMatchObject({ gate: { passed: true } })
  })

  it('ends if a check reports a finding too late, because the check has already passed', async () => {
    await writeFile(
      fixture('late.mjs'),
      `import { defineCheck, definePlugin, facts } from 'restate-preflight'
      export default definePlugin('late', [defineCheck({
        id: 'late/names', should: 'names are good', facts: { configuration: facts.nodesConfiguration },
        run: ({ facts, report }) => facts.configuration.nodes.forEach(async ({ name }) => {
          await null
          report('Bad name ' + name)
        }),
      })])`,
    )
    await writeFile(fixture('late.config.json'), JSON.stringify({ plugins: ['./late.mjs'] }))
    const { exitCode, stderr } = await preflight([
      ...['check', '--from', healthy, '--config', 'late.config.json'],
    ])
    expect(stderr).toMatch(/RP7003[^]*late\/names: it called `report` after `run` had returned/)
    expect(exitCode).toBe(70)
  })

  it('does not check a snapshot if a cluster is given, too', async () => {
    const { exitCode, stdout, stderr } = await preflight([
      'check',
      '--from',
      healthy,
      '-s',
      'http://10.0.0.1',
    ])
    expect(stderr).toContain('cannot also be provided when using')
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
  })

  it('names a plugin whose import never returns', async () => {
    await writeFile(fixture('loops.mjs'), 'for (;;);')
    await writeFile(fixture('loops.config.json'), JSON.stringify({ plugins: ['./loops.mjs'] }))
    const { exitCode, stdout, stderr } = await preflight([
      ...['check', '--from', healthy, '--config', 'loops.config.json'],
    ])
    expect(stderr).toContain('✗ RP1103 plugin took too long to load\n  ./loops.mjs')
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
  })
})

describe('the command of a gate', () => {
  it('runs to its end even if another part of the process fails, and decides the exit code', async () => {
    const { exitCode, stdout, stderr } = await preflight(
      ['gate', '--from', renewRecording('healthy'), '--', 'sh', '-c', 'sleep 6; echo deployed; exit 7'],
      preloaded(`setTimeout(() => { throw new Error('boom') }, 4_000)`),
    )
    expect(stderr).toMatch(/Passed: .* running sh[^]*boom/)
    expect({ exitCode, stdout }).toEqual({ exitCode: 7, stdout: 'deployed' })
  })
})
