// @module-tag depth
import { findFreePorts, startCluster } from '@restate-preflight/local-cluster'
import { describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check, findingOf, isRecording, preflight, stateOf, status, stepsText } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'

const deadAddress = async (): Promise<string> => {
  const [port] = await findFreePorts(1)
  return `http://127.0.0.1:${port}`
}

/** Waits until the node at this address has this state. It may still find its cluster for some time after its start. */
const reaches = (addresses: string, address: string, state: string) =>
  vi.waitUntil(
    async () =>
      (await status(addresses)).cluster.nodes.some(
        (node) => node.address === address && node.state === state,
      ),
    // Four clusters at once for half a minute: each status takes half a second of CPU time.
    eventually,
  )

describe.concurrent('a misconfigured node', () => {
  it('with wrong metadata addresses is an orphan, without advice to provision it', async () => {
    const nowhere = await deadAddress()
    await using cluster = await startCluster({
      driver: 'processes',
      nodes: [{ name: 'n1' }, { name: 'n2' }, { name: 'lost', metadataAddresses: [nowhere] }],
    })
    await cluster.provision({ node: 'n1' })
    await cluster.waitUntilServing({ nodes: ['n1', 'n2'], settled: isRecording })
    const lost = cluster.node('lost').address
    const addresses = `${cluster.node('n1').address},${lost}`
    await reaches(addresses, lost, 'orphan')
    const report = await check(addresses, { scenario: 'orphan', args: ['--settle', '0'] })
    expect(report).toMatchObject({ verdict: 'failing', grade: { letter: 'F' }, gate: { exitCode: 1 } })
    expect(report.cluster.lifecycle.state).toBe('degraded')
    expect(report.cluster.nodes.find(({ id }) => id === lost)?.state).toBe('orphan')
    const orphan = findingOf(report, 'provisioning/nodes-find-their-cluster')
    expect(orphan).toMatchObject({ severity: 'critical', targets: [{ kind: 'node', id: lost }] })
    expect(stepsText(orphan.actions)).toMatch(/do not provision/i)
    const waited = await preflight(['wait', '--for', 'serving', '-s', addresses])
    expect(waited.exitCode).toBe(4)
    expect(waited.stdout).toContain('waiting cannot help')
    expect(waited.stdout).toContain(`${lost} is an orphan`)
  })

  it('with a wrong advertised address is found, and the finding names the address', async () => {
    const nowhere = await deadAddress()
    await using cluster = await startCluster({
      driver: 'processes',
      nodes: [
        { name: 'n1' },
        { name: 'n2' },
        { name: 'n3' },
        { name: 'misled', advertisedAddress: nowhere, deferred: true },
      ],
    })
    await cluster.provision({ node: 'n1' })
    await cluster.waitUntilServing({ nodes: ['n1', 'n2', 'n3'], settled: false })
    const misled = cluster.node('misled').address
    const addresses = `${cluster.node('n1').address},${misled}`
    const inspect = async () => {
      await reaches(addresses, misled, 'zombie')
      const report = await check(addresses, {
        scenario: 'wrong-advertised-address',
        args: ['--settle', '0'],
      })
      expect(report).toMatchObject({ verdict: 'failing', grade: { letter: 'F' }, gate: { exitCode: 1 } })
      // For up to 30 s after it registered, its metadata server may still join the store.
      expect(['forming', 'degraded']).toContain(report.cluster.lifecycle.state)
      expect(stateOf(report, 'misled')).toBe('zombie')
      const finding = findingOf(report, 'health/advertised-address-reachable')
      expect(finding).toMatchObject({ severity: 'critical', message: 'no-answer' })
      expect(finding.details).toContain(nowhere)
      expect(findingOf(report, 'health/metadata-member-initialised').message).toBe('never-heard-leader')
      // It gossips with all nodes through connections that it opens itself.
      const select = ['--select', 'consistency/gossip-matches-polling', '--confirm', 'off']
      const unheard = findingOf(
        await check(addresses, { args: select }),
        'consistency/gossip-matches-polling',
      )
      expect(unheard.message).toBe('heard-but-not-reached')
      expect(unheard.targets.map(({ id }) => id).toSorted()).toEqual(['N1', 'N2', 'N3', 'N4'])
      expect(unheard.summary).toContain((await cluster.nodeIds()).get('misled'))
    }
    const correct = async () => {
      await cluster.node('misled').kill()
      await cluster.node('misled').start({ env: { RESTATE_ADVERTISED_ADDRESS: misled } })
    }
    await solve(cluster, {
      args: ['health/metadata-member-initialised'],
      faults: [
        {
          fault: 'A new node advertises an address at which nothing listens',
          finds: ['health/metadata-member-initialised never-heard-leader'],
          provoke: () => cluster.node('misled').start(),
          byHand: {
            before: async () => {
              await inspect()
              await correct()
            },
          },
        },
      ],
    })
  })
})
