import { expect, it } from 'vitest'
import type { PlanReport } from './plan-report.ts'
import { planPretty } from './screen.ts'

const report: PlanReport = {
  schemaVersion: '2.0.0',
  tool: { name: 'restate-preflight', version: '0.0.0' },
  plan: 'rolling-restart',
  to: null,
  nodes: [
    {
      id: 'N2',
      plainId: 2,
      name: 'n3',
      address: 'http://10.0.0.1:5122',
      leads: 0,
      leadsMetadata: false,
      version: '1.8.1',
    },
    {
      id: 'N1',
      plainId: 1,
      name: 'n1',
      address: 'http://10.0.0.1:5122',
      leads: 1,
      leadsMetadata: true,
      version: '1.8.1',
    },
  ],
  done: [],
  stoppedBy: null,
  notes: [],
  nextSteps: [
    {
      text: 'Before you restart a node, wait until the answer is yes:',
      command: 'restate-preflight can-i restart <NODE> --wait 5m',
    },
  ],
  exitCode: 0,
}

it('shows the order of the nodes, and the next steps', () => {
  expect(planPretty(report)).toBe(
    `To restart the cluster, restart one node at a time, in this order:

  1. n3 (N2)  leads no partition
  2. n1 (N1)  leads 1 partition, and the metadata store

→ Before you restart a node, wait until the answer is yes:
  restate-preflight can-i restart <NODE> --wait 5m
`,
  )
})
