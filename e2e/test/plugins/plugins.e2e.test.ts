// @module-tag commands
import { readFile, rm, writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { beforeAll, describe, expect, it } from 'vitest'
import { fixture, preflight, type Outcome, type Report } from '../../src/preflight.ts'

/** A recorded cluster is enough, because the effect of a plugin does not depend on the cluster. */
const healthy = fileURLToPath(new URL('../../../packages/cli/test/recorded/healthy.json', import.meta.url))

/** A plugin with two checks, `first` and `second`, in the namespace `bad`; `first` has this body. */
const pluginWith = (body: string, namespace = 'bad'): string => `
  import { defineCheck, definePlugin, facts } from 'restate-preflight'
  const check = (name, run) => defineCheck({
    id: '${namespace}/' + name, should: 'something holds', severity: 'low', settleMs: 0,
    facts: { configuration: facts.nodesConfiguration }, messages: { odd: { summary: 'it is {text}' } }, run,
  })
  export default definePlugin('${namespace}', [
    check('first', ({ facts, nodes, report }) => { ${body} }),
    check('second', ({ facts }) => { void facts.configuration }),
  ])`

const judged = async (name: string, body: string): Promise<Outcome> => {
  await writeFile(fixture(`${name}.mjs`), pluginWith(body))
  return runWith(name, [`./${name}.mjs`, './good.mjs'])
}

const runWith = async (name: string, plugins: readonly string[]): Promise<Outcome> => {
  await writeFile(fixture(`${name}.config.json`), JSON.stringify({ plugins }))
  return preflight(['check', '--from', healthy, '--config', `${name}.config.json`, '-o', 'json'])
}

const reportOf = ({ stdout, stderr }: Outcome): Report => {
  try {
    return JSON.parse(stdout) as Report
  } catch {
    throw new Error(`no report on stdout: ${stdout.slice(0, 300)}\n${stderr.slice(0, 2_000)}`)
  }
}

const outcomes = ({ checks }: Report, ofBad: boolean): Readonly<Record<string, string>> =>
  Object.fromEntries(
    checks
      .filter(({ id }) => id.startsWith('bad/') === ofBad)
      .map(({ id, outcome, reason }) => [id, outcome === 'error' ? `error ${reason ?? ''}` : outcome]),
  )

let others: Readonly<Record<string, string>> = {}
beforeAll(async () => {
  await writeFile(fixture('good.mjs'), pluginWith(`report('odd', { text: 'as ever' })`, 'good'))
  others = outcomes(reportOf(await runWith('alone', ['./good.mjs'])), false)
  expect(others).toMatchObject({
    'good/first': 'finding',
    'good/second': 'pass',
    'health/node-alive': 'pass',
  })
})

/** What the first check of a plugin does, and the reason in the report. */
type Misdeed = readonly [name: string, body: string, reason: RegExp]

const misdeeds: readonly Misdeed[] = [
  ['throws', `throw new Error('boom')`, /RP7001.*boom/],
  ['throws-nothing', `throw undefined`, /RP7001/],
  ['hangs', `for (;;);`, /RP7002/],
  ['floods', `for (let i = 0; i < 1_000_000; i++) report('odd', { text: i })`, /RP7003.*more than 10000/],
  ['invents-a-severity', `report('odd', { text: 1 }, { severity: 'dire' })`, /RP7001.*dire/],
  ['forgets-a-value', `report('odd', {})`, /RP7001.*\{text\}/],
  ['changes-a-fact', `facts.configuration.nodes.length = 0`, /RP7001/],
  ['changes-the-nodes', `nodes.pop()`, /RP7001/],
  ['returns-a-finding', `return 'it is odd'`, /RP7003.*call `report\(…\)`/],
  ['uses-an-undeclared-fact', `for (const one of facts.logs) report('odd', { text: one })`, /RP7001.*"logs"/],
]

describe.concurrent('a broken check', () => {
  it.each(misdeeds)('that %s does not affect other checks', async (name, body, reason) => {
    const outcome = await judged(name, body)
    const report = reportOf(outcome)
    expect(outcomes(report, false)).toEqual(others)
    expect(outcomes(report, true)).toEqual({
      'bad/first': expect.stringMatching(/^error/),
      'bad/second': 'pass',
    })
    expect(outcomes(report, true)['bad/first']).toMatch(reason)
    // The check is required, so the run is inconclusive without its result.
    expect([outcome.exitCode, report.gate.exitCode]).toEqual([3, 3])
  })
})

describe('a plugin', () => {
  it('is not loaded by commands that do not need it', async () => {
    await writeFile(
      fixture('tells.mjs'),
      `import { writeFileSync } from 'node:fs'\nwriteFileSync('tells.txt', 'loaded')\n${pluginWith('')}`,
    )
    await writeFile(fixture('tells.config.json'), JSON.stringify({ plugins: ['./tells.mjs'] }))
    const ran = async (...args: readonly string[]): Promise<boolean> => {
      await rm(fixture('tells.txt'), { force: true })
      await preflight(args)
      return readFile(fixture('tells.txt')).then(
        () => true,
        () => false,
      )
    }
    const config = ['--config', 'tells.config.json']
    const closedPort = ['-s', 'http://127.0.0.1:1', '--connect-timeout', '200ms']
    expect(await ran('version')).toBe(false)
    expect(await ran('help')).toBe(false)
    expect(await ran('explain', 'RP1101', ...config)).toBe(false)
    expect(await ran('config', 'print', ...config)).toBe(false)
    expect(await ran('metadata', 'get', 'nodes_config', ...config, ...closedPort)).toBe(false)
    expect(await ran('check', '--from', healthy, ...config)).toBe(true)
    expect(await ran('status', ...config, ...closedPort)).toBe(true)
  })
})
