import { errorRecord, type ErrorRecord, facts, valueOf } from '@restate-preflight/core'
import type { Gateway } from '@restate-preflight/core/host'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { openCluster } from '../src/index.ts'
import { nodeGists } from './support/collecting.ts'

/** Leads to the ports of the cluster, and notes which were opened. */
const gatewayTo = (
  cluster: SimulatedCluster,
  opened: Set<number>,
  cause?: ErrorRecord,
): Gateway<AbortSignal> => ({
  find: async () => cluster.addresses,
  open: async (url, port = Number(new URL(url).port)) => {
    opened.add(port)
    return { host: '127.0.0.1', port, isForwarded: true, causeOfFailure: async () => cause }
  },
  describe: async (snapshot) => snapshot,
  [Symbol.asyncDispose]: async () => {},
})

it('finds the nodes through a gateway, and opens the fabric port and the ingress of each', async () => {
  await using simulated = await simulate()
  const opened = new Set<number>()
  await using cluster = openCluster({ addresses: [], gateway: gatewayTo(simulated, opened) })
  const snapshot = await cluster.collect()
  expect(nodeGists(snapshot)).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
  expect(valueOf(snapshot, facts.probes)?.ingresses.map(({ error }) => error)).toEqual([null, null, null])
  expect(opened.size).toBe(6)
})

it.each([
  ['RP2101', undefined],
  ['RP2505', errorRecord('RP2505')],
])('reports %s for a failed connection, if the gateway gives the cause %j', async (code, cause) => {
  await using simulated = await simulate()
  await simulated.kill('n3')
  await using cluster = openCluster({ addresses: [], gateway: gatewayTo(simulated, new Set(), cause) })
  const snapshot = await cluster.collect({ needs: new Set() })
  expect(Object.values(nodeGists(snapshot)).toSorted()).toEqual([code, 'ok', 'ok'])
})

it.each([
  ['RP2501', 'RP2501'],
  ['RP2503', 'RP2503'],
  ['RP2505', 'RP2505'],
  ['RP2507', 'RP6006'],
] as const)('reports %s of the gateway as %s, if other nodes see the node alive', async (cause, code) => {
  await using simulated = await simulate()
  const working = gatewayTo(simulated, new Set())
  const gateway: Gateway<AbortSignal> = {
    ...working,
    open: async (url, port, signal) =>
      url === simulated.node('n3').address ? errorRecord(cause) : working.open(url, port, signal),
  }
  await using cluster = openCluster({ addresses: [], gateway })
  expect(Object.values(nodeGists(await cluster.collect())).toSorted()).toEqual([code, 'ok', 'ok'])
})
