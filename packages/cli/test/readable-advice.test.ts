import { execFileSync } from 'node:child_process'
import {
  type CallQuery,
  changeCalls,
  noteOnPause,
  selectionOf,
  stepsToMove,
} from '@restate-preflight/core/helpers'
import { commandLines, errorCatalogue, toAction } from '@restate-preflight/core/host'
import { openCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { completeSteps } from '../src/advice/same-cluster.ts'
import { tokenVariables } from '../src/connect/admin-token.ts'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'

const asOf = '2026-01-01T12:00:00.000Z'
const places = ['Cart', 'Checkout'].map((service) => ({
  service,
  handler: 'add',
  deployment: `dp_${'1'.repeat(23)}`,
}))
const queries: readonly CallQuery[] = [
  { places, asOf },
  { places, asOf, failing: true, withError: true, codes: ['RT0010', null] },
  { places, seenAt: asOf, failing: true },
  {
    places,
    seenAt: asOf,
    statuses: ['running'],
    idleSeconds: 10,
    withoutWaiting: true,
    withEndedWaits: true,
  },
]
const ids = Array.from({ length: 10 }, (_, index) => `inv_${String(index).repeat(34)}`)
const moves = [...queries, { ids }].flatMap((calls) => stepsToMove('Move them', calls))
const direct = {
  flags: {},
  restatectl: { address: ['https://restate-0.restate.example.com:5122'], 'tls-ca': '/etc/restate/ca.pem' },
  adminUrl: 'https://restate.example.com:9070',
  tokenVariables: () => tokenVariables({ from: 'file', file: '/dev/null' }),
}

it('has no line of more than 100 characters in the commands for checks, errors and calls', async () => {
  const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
  const messages = plugins.flatMap(({ checks }) => checks).flatMap((check) => Object.values(check.messages))
  const steps = [
    ...[...messages, ...Object.values(errorCatalogue)].flatMap(({ fix = [] }) => [...fix]),
    ...moves,
  ]
  const kubernetes = { namespace: 'shop', context: 'production', statefulSet: 'restate' }
  const lines = [direct, { flags: {}, kubernetes }]
    .flatMap((to) => completeSteps(steps.map(toAction), to))
    .flatMap(({ command = '' }) => commandLines(command))
  expect(lines.filter((line) => line.length > 100)).toEqual([])
})

/** The URL and the arguments that the programs of a command get, and the URL that the shell has afterwards. */
const effectOf = (command: string): string => {
  const stubs = ['restate', 'xargs', 'grep'].map(
    (name) => `${name}() { cat; printf '[%s]' "$RESTATE_ADMIN_URL" "$@"; }`,
  )
  const script = ['RESTATE_ADMIN_URL=own', ...stubs, command, 'echo "$RESTATE_ADMIN_URL"'].join('\n')
  return execFileSync('sh', ['-c', script], { input: '', encoding: 'utf8' })
}
const printed = (command: string): string => commandLines(command).join('\n    ')

it('does the same as printed as on one line, and leaves the URL of the shell alone', () => {
  for (const { command = '' } of completeSteps(moves.map(toAction), direct)) {
    const effect = effectOf(printed(command))
    expect(effect.replaceAll(/\n +/g, ' ')).toBe(effectOf(command))
    expect(effect).toMatch(/:9070\]\[-rn1\].*\]own\n$/)
  }
})

it.each([' AND x | y; '.repeat(12), "it's WHERE ".repeat(12), '$(echo x) "`echo y`" \\ #'])(
  'keeps the name %s as text',
  (service) => {
    const { command = '' } = toAction({ text: '', command: changeCalls('kill', { places: [{ service }] }) })
    expect(effectOf(printed(command))).toContain(`'${service.replaceAll("'", "''")}'`)
  },
)

it.each(['# a comment', '"$(echo "a b")"', "'open"])('leaves a custom command with %s on one line', (end) => {
  const command = `echo ${ids.join(' ')} ${end}`
  expect(commandLines(command)).toEqual([command])
})

it('names a few calls by their IDs, unless only some of them need a pause', () => {
  const groups = ids.map((example) => openCalls({ example, count: 1 }))
  expect(selectionOf(groups, { places, statuses: ['paused'] })).toEqual({ ids, statuses: ['paused'] })
  expect(selectionOf(groups, { places, statuses: ['paused', 'running'] })).toHaveProperty('places')
})

it.each([
  [['1.8.1'], []],
  [
    ['1.7.12', '1.8.1'],
    ['1.8', '1.8'],
  ],
  [['1.6.2'], ['1.8', '1.6', '1.8']],
  [[], ['1.8', '1.6', '1.8']],
])('has only the caveats for the versions %j', (versions, expected) => {
  const steps = [...stepsToMove('Move them', { ids }), noteOnPause].map(toAction)
  const texts = completeSteps(steps, { flags: {}, versions }).map(({ text }) => text)
  expect(texts.flatMap((text) => text.match(/1\.\d/g) ?? [])).toEqual(expected)
  expect(texts).not.toContain('')
})
