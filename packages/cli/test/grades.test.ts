import { facts } from '@restate-preflight/core'
import { formats } from '@restate-preflight/reporters/formats'
import {
  clusterBuilder,
  deployment,
  failingCalls,
  handlerOutcomes,
  outcomes,
  service,
  testTime,
} from '@restate-preflight/testkit'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { runInProcess } from './in-process.ts'

const idle = () => clusterBuilder().set(facts.deployments, [deployment()]).set(facts.services, [service()])
const healthy = () => idle().set(facts.outcomes, outcomes([handlerOutcomes()]))
const failing = () =>
  idle()
    .set(facts.outcomes, outcomes([handlerOutcomes({ lastSuccessSeconds: 700 })]))
    .set(facts.failingCalls, [failingCalls({ count: 3 })])
/** N3 leads none of the two partitions. */
const oneDown = () =>
  clusterBuilder({ partitions: 2 })
    .set(facts.deployments, [deployment()])
    .set(facts.services, [service()])
    .set(facts.outcomes, outcomes([handlerOutcomes()]))
    .down('N3')
const twoDown = () =>
  oneDown()
    .down('N2')
    .lose(facts.linearizableRead, 'N1', 'RP4003')
    .lose(facts.stored, 'nodes_config', 'RP4003')
    .lose(facts.invocations)
const waiver = { id: 'disk', check: 'health/node-alive', reason: 'new disk', expires: '2026-01-09' }

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: new Date(testTime) }))
afterAll(() => void vi.useRealTimers())

// The grades are those of the run, provisioning, health, consistency and services. The exit codes are those of the three commands.
describe.each([
  ['healthy', healthy, [], 'A AAAA', [0, 0, 0], /✓ services +A +\d+ passed$/m],
  ['empty', clusterBuilder, [], 'A AAA–', [0, 0, 0], /– services +no service is registered$/m],
  ['idle', idle, [], 'A AAA–', [0, 0, 0], /– services +no calls to check$/m],
  ['all calls failing', failing, [], 'D AAAD', [1, 0, 1], /services +D +\d+ passed · 1 failed$/m],
  ['one node down', oneDown, [], 'D ADAA', [1, 1, 1], /✓ consistency +A +\d+ passed · without n3 \(N3\)$/m],
  ['one node down, with a waiver', oneDown, [waiver], 'A AAAA', [0, 0, 0], /^Passed: grade A · 1 waived/m],
  ['two nodes down', twoDown, [], 'F –F––', [1, 1, 1], /\? consistency +\d+ passed .*\d+ unknown$/m],
])('%s', (_, cluster, waivers, grades, exitCodes, line) => {
  const commands = ['check', 'gate pre-deploy', 'check audit']
  it.each(commands)(`has the grades ${grades} in %s`, async (command) => {
    const { report, exitCode, screen } = await runInProcess(command, {
      from: cluster().build(),
      waivers: { waivers },
    })
    expect(
      `${report.grade.letter} ${report.plugins?.map(({ grade }) => grade ?? '–').join('')}`,
      screen,
    ).toBe(grades)
    expect(exitCode).toBe(exitCodes[commands.indexOf(command)])
    expect(screen).toMatch(line)
    expect(screen.trim().split('\n').at(-1)).toMatch(
      new RegExp(`^${exitCode === 0 ? 'Passed' : 'Failed'}.* grade ${grades[0]}`),
    )
    expect(screen.includes('✗')).toBe(exitCode === 1)
    if (!grades.startsWith('A')) expect(screen).not.toMatch(/^✓/)
  })
})

it('gives a run no grade if none of its plugins had anything to examine', async () => {
  const { screen, report } = await runInProcess('check services', { from: idle().build() })
  expect(screen).toMatch(/^Passed: no grade · exit 0$/m)
  expect((await formats.prometheus.load())(report)).not.toMatch(
    /^restate_preflight_(?:plugin_grade|grade_score)\{/m,
  )
})

it('says why the gate passes with a D, and shows the finding on the page and in the metrics', async () => {
  const { stderr, report } = await runInProcess('gate pre-deploy -- DEPLOY', { from: failing().build() })
  expect(stderr).toMatch(/^Passed with grade D: a broken service does not block its fix · running touch/m)
  expect((await formats.html.load())(report)).toMatch(/<details open>\s*<summary>What to do/)
  expect((await formats.prometheus.load())(report)).toMatch(
    /^restate_preflight_plugin_grade\{.*plugin="services".*\} 1$/m,
  )
})
