import { readFileSync, writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadWaivers } from '@restate-preflight/config'
import { leftToAccept, type WaiverSet } from '@restate-preflight/engine'
import { at, released } from '@restate-preflight/testkit/traffic'
import { expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { judge } from './judge.ts'

const file = new URL('../../../e2e/fixtures/releases/messages.json', import.meta.url)
const frozen = Object.values(JSON.parse(readFileSync(file, 'utf8')) as Record<string, string[]>).flat()

const checks = (await Promise.all(Object.values(builtinPlugins).map((load) => load()))).flatMap(
  (plugin) => plugin.checks,
)

/** Each pair is a message of a release, and a later one that reports some of its problems. */
const splits = [
  ['consistency/partition-has-log:log-missing', 'log-changed'],
  ['health/metadata-path:no-read-anywhere', 'identity-differs'],
  ['health/calls-answered:ingress-silent', 'port-silent'],
  ['services/calls-succeed:new-error', 'returned-error'],
  ['services/calls-succeed:new-error', 'loop-stopped'],
  ['services/calls-succeed:returned-error', 'loop-stopped'],
  ['services/calls-succeed:many-end-in-error', 'few-errors'],
  ['services/calls-succeed:few-end', 'no-answer'],
  ['services/calls-succeed:new-delay', 'hanging'],
  ['services/calls-succeed:new-delay', 'more-waits'],
  ['services/calls-succeed:left-hanging', 'hanging'],
] as const

const waiversFor = async (id: string): Promise<WaiverSet> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'waivers-'))
  const waiver = {
    id: 'known',
    fingerprint: `${id}:cluster=cluster#Cart`,
    reason: 'a fix is planned',
    severity: 'medium',
    expires: at(30 * 86_400),
  }
  writeFileSync(join(folder.path, 'waivers.yaml'), JSON.stringify({ waivers: [waiver] }))
  const source = { cwd: folder.path, directory: folder.path, file: 'waivers.yaml', nowMs: Date.parse(at(0)) }
  return (await loadWaivers({ ...source, checkIds: checks.map((check) => check.id) })) ?? expect.unreachable()
}

/** An incident in which all calls failed, good calls since, and the same error once more. */
const calls = Array.from({ length: 2_000 }, (_, second) => ({
  at: second + 1,
  ...(((second > 600 && second < 700) || second === 1_990) && { error: '[500] no price' }),
}))
const snapshot = released({ calls: [calls], ageSeconds: 2_002 }).build()
const options = { select: ['services/calls-succeed'], failOn: 'medium' } as const
const report = await judge(snapshot, options)

const covers = async (id: string, message = id.split(':')[1] ?? ''): Promise<boolean> => {
  const findings = report.findings.map((finding) => ({ ...finding, check: id.split(':')[0] ?? '', message }))
  return leftToAccept({ ...report, findings }, (await waiversFor(id)).waivers, at(0)).length === 0
}

it('passes the error of an earlier incident with the waiver that 0.1.1 wrote for it', async () => {
  expect(report).toMatchObject({ gate: { exitCode: 1 }, findings: [{ message: 'returned-error' }] })
  const waivers = await waiversFor('services/calls-succeed:new-error')
  expect((await judge(snapshot, { ...options, waivers })).gate.exitCode).toBe(0)
})

it('keeps each message of each release, and its waiver covers it', async () => {
  const today = checks.flatMap(({ id, messages }) => Object.keys(messages).map((name) => `${id}:${name}`))
  expect(frozen.filter((id) => !today.includes(id))).toEqual([])
  for (const id of frozen) expect(await covers(id), id).toBe(true)
})

it.each(splits)('lets a waiver for %s cover %s, but not the reverse', async (id, later) => {
  const [check, earlier] = id.split(':')
  expect([await covers(id, later), await covers(`${check}:${later}`, earlier)]).toEqual([true, false])
})
