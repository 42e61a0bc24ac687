import { readdirSync, readFileSync } from 'node:fs'
import type { Message } from '@restate-preflight/core'
import { meaningOf, parseRecording, toAction } from '@restate-preflight/core/host'
import { planChecks, recordedSource, type Report, runChecks } from '@restate-preflight/engine'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'

/** The advice in reports on the recorded snapshots of real clusters, which `npm run record` updates. */
const folder = new URL('./recorded/', import.meta.url)
const scenarios = readdirSync(folder)
  .filter((name) => name.endsWith('.json') && !name.endsWith('.expected.json'))
  .map((name) => name.replace(/\.json$/, ''))

const recorded = (scenario: string) =>
  parseRecording(readFileSync(new URL(`${scenario}.json`, folder), 'utf8'), scenario)

const judge = async (scenario: string): Promise<Report> => {
  const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
  const { report } = await runChecks({
    source: recordedSource(recorded(scenario)),
    plan: planChecks(plugins, { select: [], skip: [], settings: {} }),
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm: 'findings',
    tool: { name: '', version: '', plugins: [] },
    profile: 'default',
    runId: 'advice',
    signal: new AbortController().signal,
  })
  return report
}

/** Every error of a report: of the run, of nodes, of checks. */
const errorsIn = (report: Report) => [
  ...report.errors,
  ...report.cluster.nodes.flatMap(({ error }) => error ?? []),
  ...report.checks.flatMap(({ unknown }) => unknown.map(({ error }) => error)),
]

describe('the advice of a report', () => {
  it.each(scenarios)(
    'for %s suggests provisioning only if the cluster is unprovisioned',
    async (scenario) => {
      const report = await judge(scenario)
      const advised = /restatectl provision/.test(JSON.stringify(report))
      expect(advised).toBe(report.cluster.lifecycle.state === 'unprovisioned')
    },
  )

  it('for a cluster that lost its quorum matches this state, wherever the error occurs', async () => {
    const report = await judge('quorum-lost')
    expect(report.cluster.lifecycle.state).toBe('metadata-unavailable')
    const lost = errorsIn(report).filter(({ code }) => code === 'RP4003')
    expect(lost.length).toBeGreaterThan(0)
    for (const { actions } of lost) {
      expect(actions).toEqual(meaningOf('RP4003', { cluster: 'metadata-unavailable' }).actions)
    }
  })
})

describe('the texts of checks', async () => {
  const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
  const texts = plugins
    .flatMap(({ checks }) => checks)
    .flatMap(({ id, messages }) =>
      Object.values<Message>(messages)
        .flatMap(
          ({
            fix = [],
            keepNodesRunning: _,
            unsettles: __,
            warnsEarly: _early,
            canExpire: _expires,
            isInconclusive: _inconclusive,
            ...parts
          }) => [...Object.entries(parts), ...fix.map((step) => ['fix', step] as const)],
        )
        .map(([part, text]) => ({ id, part, ...toAction(text) })),
    )

  it('have every command in backticks', () => {
    const bare = texts.filter(({ text }) =>
      /\b(restatectl|restate-preflight) [a-z]/.test(text.replaceAll(/`[^`]*`/g, '')),
    )
    expect(bare).toEqual([])
    expect(texts.length).toBeGreaterThan(200)
  })

  it.each([
    [/(?<!\b(?:not|a|A|each|you) )\b[Rr]estart\b(?! at least)/, ['restart', 'configure']],
    [/[Ss]tart restate-server/, ['start', 'restart']],
    [/\b(?:[Cc]heck|[Ss]earch|[Ii]n) the (?:\{\w+\|log\|logs\}|(?:restate-server )?logs?\b)/, ['read-log']],
  ])('have the task for kubectl if a step matches %s', (words, wanted) => {
    const steps = plugins
      .flatMap(({ checks }) => checks)
      .flatMap(({ messages }) => Object.values<Message>(messages).flatMap(({ fix = [] }) => fix))
      .map((step) => (typeof step === 'string' ? { text: step } : step))
      .filter(({ text }) => words.test(text))
    expect(steps.length).toBeGreaterThan(3)
    expect(steps.filter(({ tasks = [] }) => !tasks.some((task) => wanted.includes(task)))).toEqual([])
  })

  it('name what they change, so that each is right if it is read alone', () => {
    const onlyPronoun =
      /^(?:Then |Or |Otherwise, )?(?:add|remove|stop|exclude|(?:un)?freeze|cancel|create|delete) (?:\{\w+\|it\|them\}|(?:it|them)\b)/i
    expect(texts.filter(({ text }) => onlyPronoun.test(text))).toEqual([])
  })

  it('are plain English', () => {
    const odd =
      /\b(nobody|somebody|whoever|mend|wholly|anew|looks? (again|whether|into)|restart no|stop no)\b/i
    expect(texts.filter(({ text }) => odd.test(text))).toEqual([])
  })

  it('have titles without a full stop, and sentences that end with one or lead to a command', () => {
    const unfinished = texts.filter(({ part, text, command }) => {
      if (part === 'summary' || part === 'outage') return text.endsWith('.')
      return command === undefined ? !/^\{\w+\}$|[.`]$/.test(text) : /[.`]$/.test(text)
    })
    expect(unfinished).toEqual([])
  })

  it('have commands that a shell can run', () => {
    const commands = texts.flatMap(({ command }) => command ?? [])
    expect(commands.filter((command) => !/^(restate(ctl|-preflight)?|kubectl) [a-z]/.test(command))).toEqual(
      [],
    )
    expect(commands.length).toBeGreaterThan(10)
  })
})
