import { readFile } from 'node:fs/promises'
import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { clusterBuilder, type CheckTable } from '../src/index.ts'
import { testPlugin } from '../src/plugin-tester.ts'
import { testCheck } from '../src/check-tester.ts'
import { failuresOf } from './trial-runner.ts'

const enoughNodes = defineCheck({
  id: 'sample/enough-nodes',
  should: 'three nodes are registered',
  facts: { configuration: facts.nodesConfiguration },
  run({ facts, report }) {
    const { length } = facts.configuration.nodes
    if (length < 3) report(`Only ${length} nodes are registered`)
  },
})

const tableFor = (...findings: readonly string[]): CheckTable => ({
  passes: [{ name: 'three nodes', snapshot: clusterBuilder() }],
  finds: [{ name: 'two nodes', snapshot: clusterBuilder({ nodes: 2 }), findings }],
})

it('compares findings that a check reports as texts with the texts in its table', async () => {
  const failures = (...findings: readonly string[]) =>
    failuresOf((runner) => testCheck(runner, enoughNodes, tableFor(...findings)))
  expect(await failures('Only 2 nodes are registered')).toEqual([])
  expect(await failures('Only 1 node is registered')).toMatchObject([{ name: 'finds two nodes' }])
  expect((await failures())[0]?.text).toContain('Only 2 nodes are registered')
})

it('refuses a case without findings, and options that the check does not have', async () => {
  const passes = { ...tableFor('Only 2 nodes are registered') }
  const failures = await failuresOf((runner) =>
    testCheck(runner, enoughNodes, {
      passes: [{ name: 'three nodes', snapshot: clusterBuilder(), options: { limt: 4 } }],
      finds: [...passes.finds, { name: 'nothing', snapshot: clusterBuilder({ nodes: 4 }), findings: [] }],
    }),
  )
  expect(failures.map(({ text }) => text).join()).toMatch(/limt.*expected at least one finding/s)
})

it('accepts a plugin without pages', async () => {
  const failures = await failuresOf((runner) => testPlugin(runner, definePlugin('sample', [enoughNodes])))
  expect(failures).toEqual([])
})

it('names the page that a check lacks', async () => {
  const page = (): Promise<string> => readFile('/nowhere/enough-nodes.md', 'utf8')
  const plugin = definePlugin('sample', [enoughNodes], { page })
  expect(await failuresOf((runner) => testPlugin(runner, plugin))).toEqual([
    {
      name: 'has a complete documentation page',
      text: expect.stringContaining(
        'sample/enough-nodes has no page. Create /nowhere/enough-nodes.md, with',
      ) as string,
    },
  ])
})
