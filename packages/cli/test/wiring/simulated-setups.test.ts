/** The sizes, profiles and ways in of the healthy set-ups, for a version of Restate that only the simulation can run. */
import { deployment, invocations, service } from '@restate-preflight/testkit'
import { beforeEach, expect, it } from 'vitest'
import { enterWorkspace, readReport, startCluster } from './workspace.ts'

beforeEach(enterWorkspace)

const services = {
  deployments: [deployment()],
  services: [service()],
  invocations: invocations([], { succeeded: [{ service: 'Cart', lastSeconds: 1 }] }),
}

it.for([1, 3, 5])('passes Restate 1.8.2 with %i nodes in each profile, and by each way in', async (nodes) => {
  const { addresses, adminUrl } = await startCluster({ version: '1.8.2', nodes, partitions: 8, services })
  const profiles = ['check audit', 'gate pre-deploy', 'check default']
  const lines = [
    ...[...profiles, 'check maintenance'].map((profile) => `${profile} -s ${addresses[0]}`),
    ...profiles.map((profile) => `${profile} --admin-url ${adminUrl}`),
  ]
  for (const line of lines) {
    const { gate, findings } = await readReport(line)
    const problems = findings.filter(({ severity }) => severity !== 'info').map(({ check }) => check)
    expect([line, gate.exitCode, problems]).toEqual([line, 0, []])
  }
})
