import { facts, type Snapshot } from '@restate-preflight/core'
import type { Recording } from '@restate-preflight/core/host'
import type { Clock } from '@restate-preflight/engine'
import {
  clusterBuilder,
  deployment,
  failedInARow,
  failingCalls,
  handlerOutcomes,
  outcomes,
  service,
  unmovedCalls,
} from '@restate-preflight/testkit'

const everywhere = (
  change: (builder: ReturnType<typeof clusterBuilder>, node: string) => unknown,
): Snapshot => {
  const builder = clusterBuilder()
  for (const node of ['N1', 'N2', 'N3']) change(builder, node)
  return builder.build()
}

const withCart = (fields: Parameters<typeof handlerOutcomes>[0]) =>
  clusterBuilder()
    .set(facts.deployments, [deployment()])
    .set(facts.services, [service()])
    .set(facts.outcomes, outcomes([handlerOutcomes({ lastSuccessSeconds: 700, ...fields })]))

/** Outages that no recording has. */
export const outages: Readonly<Record<string, Snapshot>> = {
  'no partition answers': everywhere((builder, node) => builder.unanswered(node, [0, 1, 2, 3])),
  'one link is broken': clusterBuilder().unanswered('N2', [2]).build(),
  'all ingresses refuse': everywhere((builder, node) => builder.refusing(node, 429)),
  'no node is an ingress': clusterBuilder()
    .forget(facts.probes)
    .change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => ({
        ...node,
        roles: node.roles.filter((role) => role !== 'http-ingress'),
      })),
    }))
    .build(),
  'appends do not arrive': clusterBuilder()
    .forget(facts.brokenLogLinks)
    .change(facts.logletTails, (tails) => ({
      ...tails,
      copies: tails.copies.map((copy) => (copy.node === 1 ? copy : { ...copy, silentSeconds: 120 })),
    }))
    .build(),
  'a handler throws': withCart({})
    .set(facts.failingCalls, [failingCalls({ count: 3 })])
    .build(),
  'a handler ends with errors': withCart({ failedInARow: failedInARow() }).build(),
  'a handler hangs': withCart({ unmoved: [unmovedCalls()] }).build(),
}

/** The reads of a recording as a live cluster, with a clock that ends the command after `forMs`. */
export const replayed = (recording: Recording, forMs = 60_000) => {
  const deadline = new AbortController()
  let elapsedMs = 0
  const clock: Clock = {
    random: () => 0,
    now: () => Date.parse(recording.endedAt) + elapsedMs,
    sleep: async (ms) => {
      elapsedMs += ms
      if (elapsedMs > forMs) deadline.abort('deadline')
    },
  }
  const source = { live: true, collect: async () => recording }
  return { source, clock, signal: deadline.signal }
}
