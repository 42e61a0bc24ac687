import { readFileSync, writeFileSync } from 'node:fs'
import { loadConfig, resolveSettings } from '@restate-preflight/config'
import { pretty } from '@restate-preflight/reporters'
import { describe, expect, it } from 'vitest'
import { prepare } from '../src/plugins/prepare.ts'
import { formatCommandError } from '../src/running/errors.ts'
import { temporaryFolder } from './folder.ts'
import { runInProcess } from './in-process.ts'

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')
const from = JSON.parse(read('e2e/recorded/tutorial/healthy.json')) as object
const [, example = ''] = /```yaml\n(.*?)```/s.exec(read('docs/how-to/configure.md')) ?? []

const load = async (text: string) => {
  await using folder = await temporaryFolder()
  writeFileSync(folder.file('restate-preflight.config.yaml'), text)
  const config = await loadConfig({ cwd: folder.path, env: {} })
  return (await prepare(config, resolveSettings({ config, flags: {}, env: {} }))).config
}

const run = async (line: string, yaml: string) => runInProcess(line, { from, config: await load(yaml) })

it('shows the screens of the guide', async () => {
  const { report, exitCode } = await run('check', example)
  const error = await load(example.replace('no-destination', 'no-destinaton')).catch(
    (thrown: unknown) => thrown,
  )
  const screens = Object.entries({
    // A reader of the guide has the configuration in the working directory.
    check: pretty(report, { width: 80 }).replace(/ \\\n +--config \S+/, ''),
    'config validate': formatCommandError(error, [], { isTerminal: true, width: 80, color: false }),
  }).map(([name, text]) => `${`── ${name} `.padEnd(80, '─')}\n${text}`)
  expect(exitCode).toBe(1)
  await expect(screens.join('\n')).toMatchFileSnapshot('./screens/configured.txt')
})

describe('the severity of a check', () => {
  it.for([
    ['info', 'info'],
    ['low', 'info'],
    ['medium', 'medium'],
    ['high', 'high'],
    ['critical', 'critical'],
  ])('of %s makes its note %s', async ([configured, expected]) => {
    const { report } = await run('check', `checks: { health/snapshots-taken: ${configured} }`)
    expect(report.findings.find(({ message }) => message === 'no-destination')?.severity).toBe(expected)
  })

  it('needs no hint if it applies', async () => {
    const { exitCode, screen } = await run('check', 'checks: { health/snapshots-taken: high }')
    expect(exitCode).toBe(1)
    expect(screen).not.toContain('configured severity')
  })

  it('shows the setting for a finding that it does not change', async () => {
    const { screen } = await run('check', 'checks: { health/snapshots-taken: low }')
    const [, setting = ''] = /^ +(checks: .*)/m.exec(screen) ?? []
    const { report } = await run('check', setting)
    expect(report.findings.find(({ message }) => message === 'no-destination')?.severity).toBe('low')
  })

  it('has less priority than that of a message', async () => {
    const { report, screen } = await run(
      'check',
      'checks: { health/snapshots-taken: { severity: high, messages: { no-destination: low } } }',
    )
    expect(report.findings.find(({ message }) => message === 'no-destination')?.severity).toBe('low')
    expect(screen).not.toContain('configured severity')
  })
})
