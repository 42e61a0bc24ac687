// @module-tag one-node
import { mkdtemp, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defaultVersion, serverBinary } from '@restate-preflight/local-cluster'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'

const name = 'RESTATE_WORKER__SNAPSHOTS__AWS_SECRET_ACCESS_KEY'
const compose = 'services:\n  restate:\n    environment:\n      '

/** The text up to the end of a public value, the start of the next line, the name of the secret, its separator, and the rest. */
type Form = readonly [string, string, string, string, string]

const list: Form = [`${compose}- RESTATE_LOG_FORMAT=json`, '\n      - ', name, '=', '']
const forms: readonly Form[] = [
  list,
  [
    `${compose}- RESTATE_CLUSTRE_NAME=a\n      - RESTATE_CLUSTER_NAME=shop`,
    '\n      - ',
    'password',
    '=',
    '',
  ],
  [`${compose}- RESTATE_CONFIG=/r.toml`, '\n      - ', 'TOKEN', '=', ''],
  [`${compose}RESTATE_SHUTDOWN_TIMEOUT: 1m`, '\n      ', name, ': ', ''],
  ['RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE=1GiB', '\n', name, '=', ''],
  ['[Service]\nEnvironment=RESTATE_LOG_FORMAT=json', '\nEnvironment=', name, '=', ''],
  ['env:\n  - name: RESTATE_LOG_FORMAT\n    value: json', '\n  - name: ', name, '\n    value: ', ''],
  ['[worker.snapshots]\nnum-retained = 1', '\n', 'aws-secret-access-key', ' = "', '"'],
]

const mistakes = {
  colon: ([start, next, key]: Form) => `${start}${next}${key}:`,
  space: ([start, next, key]: Form) => `${start}${next}${key} `,
  noSeparator: ([start, next, key]: Form) => `${start}${next}${key}`,
  indented: ([start, next, key, separator]: Form) =>
    `${start}${next.replace('\n', '\n    ')}${key}${separator}`,
  joined: ([start, next, key, separator]: Form) => `${start}${next.trimStart()}${key}${separator}`,
  comment: ([start]: Form) => `${start} # `,
  pasted: ([start]: Form) => `${start} `,
  openQuote: ([start, next, key, separator]: Form) => `${start}${next}${key}${separator}"`,
  misspelled: ([start, next, key, separator]: Form) => `${start}${next}${key.slice(0, -1)}${separator}`,
}

const secrets = [
  'wJ4lrXUtn/K7MDENG+bPxRf9',
  'QZKI4X7PLMWV2RTB',
  'zebrawaffle',
  'c2VjcmV0cXo4Nw==',
  '918273645546',
]

it('prints no secret of a mistyped file, in any format', async () => {
  const formats = ['json', 'junit', 'markdown', 'github']
  const property = fc.property(
    fc.constantFrom(...forms),
    fc.constantFrom(...Object.values(mistakes)),
    fc.constantFrom(...secrets),
    async (form, mistake, secret) => {
      const cwd = await mkdtemp(fixture('secrets-'))
      const outputs = ['pretty', ...formats.map((format) => `${format}=${format}.txt`)].flatMap((output) => [
        '-o',
        output,
      ])
      const { exitCode, stdout, stderr } = await preflight(
        ['can-i', 'configure', '-', '-v', '--server', serverBinary(defaultVersion), ...outputs],
        {
          cwd,
          input: `${mistake(form)}${secret}${form[4]}\n`,
        },
      )
      const files = await Promise.all((await readdir(cwd)).map((file) => readFile(join(cwd, file), 'utf8')))
      if (exitCode === 2) expect(stdout + stderr).toContain('(stdin)')
      else expect(files).toHaveLength(formats.length)
      const printed = [stdout, stderr, ...files].join('\n').toLowerCase()
      for (const piece of secret.toLowerCase().match(/\w{5}/g) ?? []) expect(printed).not.toContain(piece)
    },
  )
  await fc.assert(property, {
    numRuns: 40,
    examples: [
      [list, mistakes.colon, 'zebrawaffle'],
      [list, mistakes.indented, 'zebrawaffle'],
    ],
  })
})
