// @module-tag depth
/** No flag, selection or name of a cluster lets one command allow a restart that another forbids. */
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster } from '@restate-preflight/local-cluster'
import { expect, it } from 'vitest'
import { apartFromPace, findingOf, preflight, type Report } from '../../src/preflight.ts'
import { startWithCounters } from './removal.ts'
import { assignLogs, createUser, unwrap } from './restarts.ts'

const env = { RESTATE_METADATA_UPDATE_INTERVAL: '200ms' }

const startOne = async () => {
  const cluster = await startCluster({ nodes: 1, env })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  return cluster
}

it('runs no command under a transitional ban that was seen only once, below --fail-on', async () => {
  await using cluster = await startOne()
  const { folder, run } = await createUser(cluster)
  await writeFile(join(folder, 'restate-preflight.config.yaml'), 'plugins: [./acme.ts]\n')
  await writeFile(
    join(folder, 'acme.ts'),
    `import { defineCheck, definePlugin, facts } from 'restate-preflight'
    export default definePlugin('acme', [defineCheck({
      id: 'acme/disks-mounted', should: 'the disks are mounted', transitional: true,
      facts: { nodes: facts.nodesConfiguration },
      messages: { unmounted: { summary: 'A disk is being mounted', keepNodesRunning: true } },
      run: ({ report }) => report('unmounted', {}),
    })])`,
  )

  // A gate waits for a new cluster to settle, which would confirm the finding.
  const weak = 'gate maintenance --confirm off --settle 0'
  const gate = await run(weak, '-o', 'json=report.json', '--', 'touch', 'restarted')
  const saved = await preflight('gate maintenance --report report.json'.split(' '), {
    cwd: folder,
  })
  const answer = await run('can-i restart n1 --downtime 2m -o json')
  const report = JSON.parse(await readFile(join(folder, 'report.json'), 'utf8')) as Report
  expect(findingOf(report, 'acme/disks-mounted').confirmation).toBe('unconfirmed')
  expect([gate.exitCode, saved.exitCode, existsSync(join(folder, 'restarted'))]).toEqual([1, 1, false])
  expect(JSON.parse(answer.stdout)).toMatchObject({ consequences: ['check:acme/disks-mounted'] })
})

it('finds the audits of a cluster that another configuration has named', async () => {
  await using cluster = await startOne()
  const { folder, waitForCaches } = await createUser(cluster)
  const as = async (name: string, line: string, ...more: readonly string[]) => {
    const config = { clusters: { [name]: { addresses: cluster.addresses } } }
    await writeFile(join(folder, `${name}.json`), JSON.stringify(config))
    const args = [...line.split(' '), '--config', `${name}.json`, ...more]
    return preflight(args, { cwd: folder, env: { XDG_STATE_HOME: folder } })
  }
  await as('shop', 'check audit --record', ...apartFromPace)
  await assignLogs(cluster, 1, 0)
  await waitForCaches('partition_table')

  const answer = await as('prod', 'can-i restart n1 --downtime 2m -o json')
  expect
    .soft(JSON.parse(answer.stdout))
    .toMatchObject({ consequences: ['check:consistency/metadata-not-edited'] })
  for (const line of ['gate maintenance --fail-on never', 'gate maintenance --fail-on never --record'])
    expect.soft((await as('prod', line)).exitCode, line).toBe(1)

  await assignLogs(cluster, 0, 1)
  await waitForCaches('partition_table')
  expect((await as('prod', 'can-i restart n1 --downtime 2m --wait 2m')).exitCode).toBe(0)
})

it('does not advise the restart of a leader that hangs while logs are swapped, and loses no count', async () => {
  const { cluster, witness } = await startWithCounters({ env, nodes: 3 }, { partitionReplication: 3 })
  await cluster.waitUntilServing()
  const { run, audit, waitForCaches } = await createUser(cluster)
  const { metadata, nodes } = (await audit()).cluster
  const leader = cluster.node(nodes.find(({ id }) => id === metadata?.leader)?.name ?? '')
  await assignLogs(cluster, 1, 0)
  await waitForCaches('partition_table')
  await leader.pause()

  // The first run meets the election of the metadata store, and the second one its new leader.
  const first = JSON.parse((await run('check health --record -o json')).stdout) as Report
  const steps = JSON.stringify([first.findings, first.cluster.lifecycle.nextSteps])
  expect
    .soft(steps.split(/restart restate-server|Restart the metadata server/)[0])
    .toMatch(/can-i restart|Keep all nodes running/)
  expect.soft((await run(`can-i restart ${leader.name}`)).exitCode).not.toBe(0)
  const second = unwrap(await run('check health --record'))
  expect.soft(second).toContain('Do not restart any node (consistency/metadata-not-edited)')
  expect.soft(second).not.toMatch(/restart restate-server/)

  await leader.resume()
  await assignLogs(cluster, 0, 1)
  await waitForCaches('partition_table')
  await witness.expectCallsAcrossRestart()
})
