import { type Check, defineCheck, definePlugin, facts, type Plugin } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { clusterBuilder, step } from '../src/index.ts'
import { testPlugin } from '../src/plugin-tester.ts'
import { testCheck } from '../src/check-tester.ts'
import { failuresOf } from './trial-runner.ts'

const rule = { id: 'acme/rule', should: 'the rule holds' } as const
const loop = defineCheck({
  ...rule,
  facts: { settings: facts.settings },
  run({ facts, report }) {
    for (const node of facts.settings.keys()) report(`${node} breaks the rule`, { key: node })
  },
})
const freeze = defineCheck({
  ...rule,
  facts: { step: facts.step },
  options: { frozen: false },
  run({ options, report }) {
    if (options.frozen) report('Releases are frozen')
  },
})

const acme = (...checks: readonly Check[]): Plugin => definePlugin('acme', checks)
const withSchema = (validate: () => unknown): Plugin =>
  acme({ ...loop, options: { '~standard': { version: 1, vendor: 'test', validate } } as never })

it.each<[string, Plugin, RegExp]>([
  ['a copied ID', acme(loop, freeze), /defines acme\/rule twice/],
  ['another namespace', definePlugin('shop', [loop]), /use the form shop\/condition/],
  ['an invalid namespace and no checks', definePlugin('Acme', []), /use lowercase letters/],
  ['a missing check', acme(undefined as never), /check 1: it is missing/],
  ['no default export', undefined as never, /as default export/],
  ['an invalid range', acme({ ...loop, applies: { restate: 'new' } }), /use a version range/],
  ['another API version', { ...acme(loop), apiVersion: 2 }, /uses plugin API 2/],
  ['an asynchronous schema', withSchema(async () => ({ value: {} })), /is asynchronous/],
])('fails a plugin with %s', async (_, plugin, text) => {
  expect(await failuresOf((runner) => testPlugin(runner, plugin))).toEqual([
    { name: 'can be loaded', text: expect.stringMatching(text) as string },
  ])
})

it.each([
  ['a loop over nodes that all break the rule', loop],
  ['a freeze that does not read its step', freeze],
])('accepts %s', async (_, check) => {
  expect(
    await failuresOf((runner) =>
      testPlugin(runner, acme(check), { snapshots: [clusterBuilder().set(facts.step, step())] }),
    ),
  ).toEqual([])
})

it('accepts the cases of a freeze that does not read its step', async () => {
  const snapshot = clusterBuilder().set(facts.step, step())
  const table = {
    passes: [{ name: 'no freeze', snapshot }],
    finds: [{ name: 'a freeze', snapshot, options: { frozen: true }, findings: ['Releases are frozen'] }],
  }
  expect(await failuresOf((runner) => testCheck(runner, freeze, table))).toEqual([])
})

it('asks for the node whose fact is changed', () => {
  expect(() => clusterBuilder().change(facts.settings, (same) => same)).toThrow(
    "Pass the node as the last argument, such as 'N1'.",
  )
})
