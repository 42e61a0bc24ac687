import { writeFile } from 'node:fs/promises'
import { inspectConfig } from '@restate-preflight/config'
import { toErrorRecord } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { validConfig } from '../src/plugins/config-problems.ts'
import { temporaryFolder } from './folder.ts'

const problemsIn = async (text: string): Promise<string> => {
  await using folder = await temporaryFolder()
  await writeFile(folder.file('restate-preflight.config.yaml'), text)
  const error = await inspectConfig({ cwd: folder.path, env: {} })
    .then(validConfig)
    .then(() => null)
    .catch((thrown: unknown) => toErrorRecord(thrown))
  if (error === null) return ''
  return `${error.code}\n${error.message}`
    .replaceAll('restate-preflight.config.yaml:', '')
    .replaceAll(folder.path, '')
}

it('reports all problems at once, in the order of the file', async () => {
  const problems = await problemsIn(`
output: [prety]
clusters:
  a:
    addresses: ['htp://x:1']
    color: red
    tls: { ca: ./none.pem }
  b:
    addresses: ['http://x:1']
    addressMap: { 'x:y:z': 'http://localhost:1' }
defaultCluster: c
profiles:
  night:
    select: [health, health/nope]
    failOn: hihg
checks:
  health/no: off
settle: soon
`)
  expect(problems.split('\n').map((line) => line.replace(/(?<=^\d+):\d+/, ''))).toEqual([
    'RP1004',
    expect.stringMatching(/^2: output\[0\]: unknown format "prety" \(did you mean "pretty"\?\)/),
    expect.stringMatching(/^5: clusters\.a\.addresses\[0\]: invalid address "htp:\/\/x:1"/),
    expect.stringMatching(/^6: clusters\.a\.color: unknown setting/),
    expect.stringMatching(/^7: clusters\.a\.tls: ca \/none\.pem: /),
    expect.stringMatching(/^10: clusters\.b\.addressMap\["x:y:z"\]: invalid address "x:y:z"/),
    expect.stringMatching(/^11: defaultCluster: unknown cluster "c"/),
    '14: profiles.night.select[1]: no check matches "health/nope"',
    expect.stringMatching(/^15: profiles\.night\.failOn: "hihg" is not low, .*"high"\?\)$/),
    expect.stringMatching(/^17: checks\["health\/no"\]: unknown check/),
    expect.stringMatching(/^18: settle: "soon" is not a duration/),
  ])
})

it('reports a plugin that cannot be loaded with the other problems, but not its checks', async () => {
  const plugins = 'plugins: [./none.ts]\nchecks: { own/check: off }\n'
  expect(await problemsIn(plugins)).toMatch(/^RP1101\n/)
  expect(await problemsIn(`${plugins}failOn: hihg`)).toMatch(
    /^RP1004\n1: plugins: .*none\.ts.*\n3: failOn: .*$/,
  )
})

it.each([
  'clusters: { a: { addresses: http://x } }',
  'clusters: { a: {} }',
  'profiles: { a: b, c: { extends: a } }',
  'clusters: []',
])('reports only the invalid value in %s', async (text) => {
  expect((await problemsIn(text)).split('\n')).toEqual(['RP1004', expect.any(String)])
})

it('finds nothing in a valid configuration', async () => {
  expect(await problemsIn('clusters: { a: { addresses: [localhost] } }')).toBe('')
})
