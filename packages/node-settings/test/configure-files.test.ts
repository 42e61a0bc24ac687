import { writeFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { settingsAmong, variablesIn } from '../src/read/env-settings.ts'
import { type Configuration, readConfigurations } from '../src/read/read-configuration.ts'
import { tomlSettings, tomlText } from '../src/read/toml-settings.ts'
import { temporaryFolder } from './support/folder.ts'

const read = async (toml: string | Buffer, env: string | Buffer = 'RESTATE_A=1') => {
  await using folder = await temporaryFolder()
  await writeFile(folder.file('r.toml'), toml)
  await writeFile(folder.file('r.env'), env)
  return (await readConfigurations(folder.file('r.toml'), [folder.file('r.env')]))[0] as Configuration
}

const envSettings = (source: string, file: string) => settingsAmong(variablesIn(source, file))

describe('the keys of a TOML file', () => {
  const source = `roles = [
  "admin", # and no other
]
worker.invoker = { abort-timeout = "1m", ratio = 2.0 }
[tls]
[[ingress.kafka-clusters]]
"sasl.password" = '''a
b'''
[[ingress.kafka-clusters]]
name = "second"`

  it('have their lines', () => {
    expect(tomlSettings(source, 'r.toml').map(({ line, key }) => `${line} ${key}`)).toEqual([
      '1 roles',
      '4 worker.invoker.abort-timeout',
      '4 worker.invoker.ratio',
      '5 tls',
      '7 ingress.kafka-clusters[0]."sasl.password"',
      '10 ingress.kafka-clusters[1].name',
    ])
  })

  it('are written with the same text', () => {
    const pairs = (text: string) => tomlSettings(text, '').map((setting) => [setting.id, setting.text])
    expect(pairs(tomlText(tomlSettings(source, '')))).toEqual(pairs(source))
  })

  it.each([
    ['a = 1\r\nb = "secret', { line: 2, reason: expect.not.stringContaining('secret') as unknown }],
    ['a\u00A0= 1', { details: ['The character there is U+00A0. Type it again as ASCII.'] }],
    ['a = 1\rb = 2', { details: ['A line ends with CR alone. Save the file with LF or CRLF.'] }],
    ['RESTATE_NODE_NAME=n1', { details: ['For a file of variables, use --extra-file.'] }],
    [Buffer.from('\uFEFFa = 1', 'utf16le'), { reason: 'the file is not UTF-8' }],
    [Buffer.from('# caf\xe9', 'latin1'), { reason: 'the file is not UTF-8' }],
  ])('are not read from %j, which Restate refuses', async (text, problem) => {
    expect((await read(text)).invalid).toMatchObject({ rule: 'file-refused', ...problem })
  })

  it.each([
    ['256 KiB', '#'.repeat(300_000)],
    ['1,000 settings', Array.from({ length: 1001 }, (_, index) => `k${index} = 1`).join('\n')],
    ['100 levels of nesting', `a = ${'['.repeat(200)}${']'.repeat(200)}`],
    ['100 levels of nesting', `${'a.'.repeat(200)}a = 1`],
  ])('are limited to %s', async (limit, text) => {
    await expect(read(text)).rejects.toThrow(limit)
  })

  it('are overridden by variables, in any encoding', async () => {
    const { settings, notes } = await read(
      '\uFEFF[worker]\r\ncleanup-interval = "1h"\r\n',
      Buffer.from('\uFEFFRESTATE_WORKER__CLEANUP_INTERVAL=2h\r\n', 'utf16le'),
    )
    expect(settings).toMatchObject([{ id: 'worker.cleanup-interval', text: '2h' }])
    expect(notes).toEqual([
      expect.stringMatching(/r.toml:2: worker.cleanup-interval is overridden by RESTATE_W/),
    ])
  })
})

describe('the variables of a file', () => {
  it.each([
    ['RESTATE_A=b c ', 'b c'],
    ['RESTATE_A=', ''],
    ['  export RESTATE_A = "b" # comment\r\n', 'b'],
    ["RESTATE_A='b # c'", 'b # c'],
    ['RESTATE_A=b#c # comment', 'b#c'],
    ['RESTATE_A= # comment', ''],
    ['RESTATE_A=["b","c"]', '["b","c"]'],
    [String.raw`RESTATE_A="[\"b\"]"`, '["b"]'],
    ['RESTATE_A="["b"]"', '["b"]'],
    ["RESTATE_A='[b,\r\nc]'", '[b,\nc]'],
    ['restate_a=b=c', 'b=c'],
  ])('%j has the value %j', (line, text) => {
    expect(envSettings(line, 'r.env').settings).toMatchObject([{ id: 'a', line: 1, text }])
  })

  it('are only those for the server', () => {
    const source = [
      '# RESTATE_A=1',
      'KEY="first',
      'RESTATE_B=inside a quote"',
      '',
      'set -a',
      'RESTATE_AUTH_TOKEN=secret',
      'RESTATE_C',
      'RESTATE_D__E_F=1',
    ].join('\n')
    expect(envSettings(source, 'r.env')).toMatchObject({
      settings: [{ id: 'd.e-f', line: 8 }],
      notes: [
        'r.env:6: RESTATE_AUTH_TOKEN is not a setting of the server, and was left out.',
        'r.env:7: RESTATE_C has no value, and was left out.',
      ],
    })
  })

  it.each([
    ['\nRESTATE_A: secret', /^r.env:2: expected NAME=VALUE\.$/],
    ['- RESTATE_A=secret', /^r.env:1: expected NAME=VALUE\.$/],
    ['[worker]', /^r.env:1: expected NAME=VALUE\.$/],
    ['RESTATE_A="secret\nRESTATE_B=1', /^r.env:1: RESTATE_A has a quote that is not closed\.$/],
    ['RESTATE_A=sec\0ret', /^r.env is not a text file\.$/],
  ])('%j is refused without its value', (source, message) => {
    expect(() => envSettings(source, 'r.env')).toThrow(message)
  })
})
