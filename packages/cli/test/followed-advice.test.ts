import { type Action, facts } from '@restate-preflight/core'
import { commandOf, type Recording } from '@restate-preflight/core/host'
import { planChecks, recordedSource } from '@restate-preflight/engine'
import { canI, type CanIReport } from '@restate-preflight/maintenance'
import { clusterBuilder, deployment, failingCalls, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { checksAfter, judge } from './judge.ts'
import { replayed } from './outage-clusters.ts'
import { recordingOf, scenarios } from './scenarios.ts'

const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))

it.each(scenarios)(
  'the advice on %s leads neither to a step that can-i refuses, nor in a circle',
  async (name) => {
    const recording = recordingOf(name)
    const { findings, cluster } = await judge(recording)
    const running = cluster.nodes
      .filter(({ name: own, error }) => own !== null && error === null)
      .map(({ id }) => id)
    const mistakes: string[] = []

    /** Reads the steps as an operator does. The cluster stays as recorded until a step changes it. */
    const follow = async (steps: readonly Action[], path: readonly string[]): Promise<void> => {
      for (const [index, step] of steps.entries()) {
        if (/^(?:Before the next step|Bring |Change nothing|Do not restart)/.test(step.text)) return
        // A pronoun can refer to the nodes of the step before.
        const named =
          step.text.match(nodeKeys) ??
          (/ (?:it|them)\.$/.test(step.text) ? steps[index - 1]?.text.match(nodeKeys) : null)
        const stopped = stopsNodes.test(step.text) ? running.filter((id) => named?.includes(id) ?? true) : []
        for (const node of stopped) {
          const { answer, because } = await ask(recording, 'restart', node)
          if (answer === 'no') mistakes.push(`${path.join(' → ')}: "${step.text}", but ${because}`)
        }
        const command = commandOf(step)
        const [first, question, node = '', ...flags] = typeof command === 'object' ? command.args : []
        // A question with flags waits, or accepts a pause.
        if (index > 0 || stopped.length > 0 || first !== 'can-i' || flags.length > 0) continue
        // The restart that follows is asked about for each node that it names.
        if (node === '<NODE>') continue
        const next = `${question} ${cluster.nodes.find((one) => one.name === node)?.id ?? node}`
        if (path.includes(next)) mistakes.push(`a circle: ${[...path, next].join(' → ')}`)
        else await follow((await ask(recording, question as Step, node)).nextSteps, [...path, next])
      }
    }

    await follow(cluster.lifecycle.nextSteps, ['status'])
    for (const { check, actions } of findings) await follow(actions, [check])
    for (const { key } of recording.nodes.filter(({ registered }) => registered))
      for (const step of ['restart', 'remove'] as const)
        await follow((await ask(recording, step, key)).nextSteps, [`${step} ${key}`])
    expect(mistakes).toEqual([])
  },
)

it.each([
  ['1.6.1', true],
  ['1.6.2', false],
])('a journal mismatch on %s names a release that fixes one: %s', async (version, isNamed) => {
  const cluster = clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version })
    .set(facts.deployments, [deployment()])
    .set(facts.services, [service()])
    .set(facts.failingCalls, [failingCalls({ code: 'RT0016', status: 'paused' })])
  const { findings } = await judge(cluster.build(), { select: ['services/calls-succeed'] })
  expect(findings[0]?.actions[0]?.text.includes('Upgrade to 1.6.2')).toBe(isNamed)
})

const nodeKeys = /\bN\d+\b|http:\S+/g
const stopsNodes =
  /(?<!not |you )\b(?:restart|stop) (?:n\d|it\b|them|the (?:node|worker|leader|other|metadata)|restate-server)/i

type Step = CanIReport['step']

const ask = async (recording: Recording, step: Step, node: string): Promise<CanIReport> => {
  const { planned: checks } = planChecks(plugins, {
    select: [],
    skip: checksAfter(recording, plugins),
    settings: {},
  })
  const tool = { name: 'restate-preflight', version: '0.0.0' }
  return (
    await canI({
      ...replayed(recording),
      source: recordedSource(recording),
      tool,
      checks,
      step,
      nodes: { names: [node] },
    })
  ).report
}
