/** Run by `node --test`, from node-runner.test.ts: the kit without vitest. One case is wrong, and must fail. */
import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { checkTester, clusterBuilder, pluginTester } from '../src/node.ts'

const led = defineCheck({
  id: 'sample/metadata-led',
  should: 'every metadata server names a leader',
  per: 'node',
  facts: { server: facts.metadataServer },
  messages: { leaderless: { summary: 'No leader known to {node}' } },
  run({ facts, target, report }) {
    if (facts.server.leader === null) report('leaderless', { node: target.id })
  },
})

const page = [
  '# sample/metadata-led',
  '## What it checks\n\nSee there.',
  '## Why it matters\n\nSee there.',
  '## What to do\n\n### leaderless\n\nLook.',
].join('\n\n')

checkTester(led, {
  passes: [{ name: 'a cluster with a leader', snapshot: clusterBuilder() }],
  finds: [
    {
      name: 'a node that knows none',
      snapshot: clusterBuilder().change(facts.metadataServer, (view) => ({ ...view, leader: null }), 'N1'),
      findings: [{ message: 'leaderless', targets: ['N3'] }],
    },
  ],
})

pluginTester(definePlugin('sample', [led], { page: async () => page }), { snapshots: [clusterBuilder()] })
