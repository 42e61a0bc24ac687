import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse } from '@oclif/core/parser'
import {
  type CallQuery,
  changeCalls,
  noteOnPause,
  selectionOf,
  stepsToMove,
} from '@restate-preflight/core/helpers'
import { commandLines, errorCatalogue, toAction } from '@restate-preflight/core/host'
import { openCalls } from '@restate-preflight/testkit'
import { afterAll, expect, it } from 'vitest'
import { completeSteps } from '../src/advice/same-cluster.ts'
import { selectionFlags, parseSelection } from '../src/commands/calls/selection-flags.ts'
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
  { places, failing: true },
  {
    places,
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
  token: () => ({ from: 'file', file: '/dev/null' }) as const,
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

const folder = mkdtempSync(join(tmpdir(), 'advice-'))
afterAll(() => rmSync(folder, { recursive: true }))
for (const name of ['restate-preflight', 'xargs'])
  writeFileSync(join(folder, name), `#!/bin/sh\ncat; printf '[%s]' "$RESTATE_ADMIN_URL" "$@"`, {
    mode: 0o755,
  })

/** The URL and the arguments that the programs of a command get, and the URL that the shell has afterwards. */
const effectOf = (command: string): string => {
  const script = ['RESTATE_ADMIN_URL=own', 'PATH=.:$PATH', command, 'echo "$RESTATE_ADMIN_URL"'].join('\n')
  return execFileSync('sh', ['-c', script], { input: '', encoding: 'utf8', cwd: folder })
}
const printed = (command: string): string => commandLines(command).join('\n    ')

it('does the same as printed as on one line, and leaves the URL of the shell alone', () => {
  const commands = completeSteps(moves.map(toAction), direct).map(({ command = '' }) => command)
  const effect = effectOf(commands.map(printed).join('\n'))
  expect(effect).toBe(effectOf(commands.join('\n')))
  expect(effect).toMatch(/\[--ids\]\[\S+:9070\]\[-rn1\].*\]own\n$/s)
})

it.each([' AND x | y; '.repeat(12), "it's WHERE ".repeat(12), '$(echo x) "`echo y`" \\ #'])(
  'keeps the name %s as text',
  (service) => {
    const { command = '' } = toAction({ text: '', command: changeCalls('kill', { places: [{ service }] }) })
    expect(effectOf(printed(command))).toContain(`[${service}]`)
  },
)

it.each(['# a comment', '"$(echo "a b")"', "'open"])('leaves a custom command with %s on one line', (end) => {
  const command = `echo ${ids.join(' ')} ${end}`
  expect(commandLines(command)).toEqual([command])
})

it('names only a single call by its ID', () => {
  const groups = ids.map((example) => openCalls({ example, count: 1 }))
  expect(selectionOf(groups.slice(0, 1), { places })).toEqual({ ids: ids.slice(0, 1) })
  expect(selectionOf(groups, { places })).toEqual({ places })
})

it.each<CallQuery>([
  { places: [{}] },
  { places: [{}], maxProtocol: 3 },
  { places, deadlocked: true },
  { places, fromFuture: true },
  { places: [{ deployment: 'dp_1' }, { deployment: null }], statuses: ['paused', 'suspended'] },
  {
    places: [
      { handler: 'add' },
      { service: 'Cart', deployment: null },
      { service: 'Mail', deployment: 'dp_1' },
    ],
  },
  { places, asOf, failing: true, withError: true, codes: ['RT0010', null] },
  { places, failing: true, withError: false, statuses: ['paused'] },
  { places, failing: true, withError: true, statuses: ['ready', 'running', 'backing-off'] },
  { places, statuses: ['running'], idleSeconds: 10, withoutWaiting: true, withEndedWaits: true },
  { places, statuses: ['running'], idleSince: asOf, withoutWaiting: true, withEndedWaits: false },
])('reads %j back from the printed arguments', async (query) => {
  const args = changeCalls('kill', query).input?.args.slice(1, -1) ?? []
  const { argv, flags } = await parse([...args], { flags: selectionFlags, strict: false })
  expect(parseSelection(argv as string[], flags)).toEqual(query)
})

it.each([
  [['1.8.1'], []],
  [
    ['1.7.12', '1.8.1'],
    ['1.8', '1.8'],
  ],
  [['1.6.2'], ['1.6', '1.8', '1.8']],
  [[], ['1.6', '1.8', '1.8']],
])('has only the caveats for the versions %j', (versions, expected) => {
  const steps = [...stepsToMove('Move them', { ids }), noteOnPause].map(toAction)
  const texts = completeSteps(steps, { flags: {}, versions }).map(({ text }) => text)
  expect(texts.flatMap((text) => text.match(/1\.\d/g) ?? [])).toEqual(expected)
  expect(texts).not.toContain('')
})
