import { defineCheck, facts } from '@restate-preflight/core'
import type { PlannedStep } from '@restate-preflight/core/model'
import type { PlannedCheck } from '@restate-preflight/engine'
import { testClock } from '@restate-preflight/engine/test/runs'
import { canI, type CanIInput, planRestart } from '@restate-preflight/maintenance'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'

const steps: PlannedStep[] = []

const keeping = (name: string, notNow = false): PlannedCheck => ({
  required: true,
  options: {},
  check: defineCheck({
    id: notNow ? 'acme/later' : 'acme/never',
    should: 'the node keeps running',
    facts: { step: facts.step, services: facts.services },
    run({ facts: read, report }) {
      steps.push(read.step)
      if (read.step.nodes.some((node) => node.name === name) && read.services.length === 0)
        report(`${name} must keep running`, { notNow })
    },
  }),
})

const healthy = () => clusterBuilder().set(facts.services, [])

const inputFor = (builder: ClusterBuilder) => ({
  tool: { name: 'restate-preflight', version: '0.0.0' },
  source: { live: true, collect: async () => builder.build() },
  signal: new AbortController().signal,
  clock: testClock().clock,
})

const ask = async (input: Partial<CanIInput>, builder = healthy()) =>
  (
    await canI({
      ...inputFor(builder),
      checks: [keeping('n2')],
      step: 'stop',
      nodes: { names: ['n2'] },
      ...input,
    })
  ).report

const both = [keeping('n2', true), keeping('n2')]

it.each<[string, Partial<CanIInput>, string]>([
  ['refuses', {}, 'no'],
  ['allows other nodes', { nodes: { names: ['n1'] } }, 'yes'],
  ['can ask to wait', { checks: [keeping('n2', true)] }, 'not-now'],
  ['says no before another one asks to wait', { checks: both }, 'no'],
  ['can be overridden', { accepted: ['check:acme/never'] }, 'yes'],
  ['is not overridden with another one', { checks: both, accepted: ['check:acme/never'] }, 'not-now'],
  ['refuses nothing with a low severity', { checks: [{ ...keeping('n2'), severity: 'low' }] }, 'yes'],
])('a check of the step %s', async (_, input, answer) => {
  expect(await ask(input)).toMatchObject({ answer })
})

it('shows a check the question, and answers in its words', async () => {
  expect(await ask({ step: 'upgrade', to: '1.8.1' })).toMatchObject({
    because: 'n2 must keep running (acme/never)',
    nextSteps: [{ text: 'To go ahead anyway, add --accept check:acme/never' }],
  })
  const at = healthy().build().endedAt
  expect(steps.at(-1)).toEqual({
    kind: 'upgrade',
    nodes: [{ id: 'N2', name: 'n2' }],
    services: [],
    version: '1.8.1',
    at,
  })
})

it('is unknown only if the check needs a fact that could not be read', async () => {
  const closed = healthy().lose(facts.adminApi, undefined, 'RP4023').lose(facts.services, undefined, 'RP4023')
  expect(await ask({}, closed)).toMatchObject({ answer: 'unknown', consequences: ['check:acme/never'] })
  expect(await ask({ nodes: { names: ['n1'] } }, closed)).toMatchObject({ answer: 'yes' })
})

it('still protects the quorum if the check is overridden', async () => {
  expect(await ask({ accepted: ['check:acme/never'] }, healthy().down('N3'))).toMatchObject({
    answer: 'no',
    rule: 'component-stops',
  })
})

it.each(['n1', 'n2', 'n3'])('does not begin a plan that would be refused at %s', async (name) => {
  const input = { ...inputFor(healthy()), checks: [keeping(name)] }
  expect((await planRestart(input)).report).toMatchObject({
    exitCode: 5,
    stoppedBy: `${name} must keep running (acme/never)`,
  })
  expect((await planRestart({ ...input, accepted: ['check:acme/never'] })).report.exitCode).toBe(0)
})
