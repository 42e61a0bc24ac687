/** The table of healthy set-ups. It has each pair of version, size, profile and way in, and not all their combinations. */
import { availableVersions, defaultVersion, type ServerVersion } from '@restate-preflight/local-cluster'
import type { Layout } from './shop.ts'
import { byAdminApi, byDotenv, byNode, throughNginx, type WayIn, withSlowCounts } from './ways-in.ts'

export const ways = {
  'a node': byNode,
  'the Admin API': byAdminApi,
  "an application's .env": byDotenv,
  'an Admin API with slow counts': withSlowCounts,
  'nginx that refuses above 10 requests a second': throughNginx('10r/s', 'burst=10 nodelay'),
  'nginx that refuses above 2 requests a second': throughNginx('2r/s', 'burst=10 nodelay'),
  'nginx that answers 429 above 2 requests a second': throughNginx('2r/s', 'burst=10 nodelay', 429),
  'nginx that delays above 5 requests a second': throughNginx('5r/s', 'burst=50'),
} satisfies Record<string, WayIn>

export type Row = readonly [command: string, way: keyof typeof ways, shows?: RegExp]

interface Setup extends Layout {
  readonly title: string
  readonly version: ServerVersion
  readonly rows: readonly Row[]
  /** The rows for the time after one of two regions was drained. */
  readonly drainedRows?: readonly Row[]
  /** How many checks under load must have no finding above info. Such a set-up only runs in the stage `repeats`. */
  readonly repeats?: number
}

export const gate = 'gate pre-deploy'
const callsUnread = /^\s*[^\s✓].*The calls of the services could not be read/

/** The profiles take turns in their way in. `maintenance` always needs a node. */
const profileRows = (turn: number): readonly Row[] => [
  ...['check audit', gate, 'check default'].map((command, index): Row => [
    command,
    (turn + index) % 2 === 0 ? 'a node' : 'the Admin API',
  ]),
  ['check maintenance', 'a node'],
]

/** On a crowded machine, a query can hold up the gossip of its node for over a second. Its peers would then count it as dead. */
export const patientGossip = {
  RESTATE_GOSSIP_FAILURE_THRESHOLD: '50',
  RESTATE_GOSSIP_LONELINESS_THRESHOLD: '150',
}

/** Those of the newest server, which are often the defaults of the next one. MAINTAINING.md explains how to find them. */
export const experimentalSwitches: readonly string[] = [
  'experimental-enable-gcp-workload-identity-federation',
  'experimental-enable-inconsistent-state-mutation-cleanup',
  'experimental-enable-invocation-source-ingestion',
  'experimental-enable-kafka-scope',
  'experimental-enable-preflight-invocation-termination-retention',
  'experimental-enable-preflight-signal-recording',
  'experimental-enable-schema-bilrost-encoding',
  'experimental-enable-scoped-promise-table-migration',
  'experimental-enable-scoped-state-table-migration',
  'experimental-enable-vqueue-obsolete-cleanup',
  'experimental-enable-vqueues-async-refill',
]

export const setups: readonly Setup[] = [
  ...availableVersions().flatMap((version, turn): Setup[] => [
    { title: 'one node', version, nodes: 1, rows: [...profileRows(turn), [gate, "an application's .env"]] },
    {
      title: 'three nodes',
      version,
      nodes: 3,
      env: patientGossip,
      rows: [...profileRows(turn + 1), [gate, 'an Admin API with slow counts', callsUnread]],
    },
  ]),
  {
    title: 'five nodes',
    version: defaultVersion,
    nodes: 5,
    partitions: 8,
    env: patientGossip,
    rows: profileRows(0),
    repeats: 20,
  },
  {
    title: 'a bucket for each of two regions',
    version: defaultVersion,
    nodes: 5,
    partitions: 2,
    env: patientGossip,
    hasRegions: true,
    // An audit rightly reports that the metadata store needs one of the regions.
    rows: [[gate, 'a node', /NOTE Snapshots must be copied between the regions east and west within 10m/]],
    drainedRows: [[gate, 'a node']],
  },
  {
    title: 'every experimental switch',
    version: defaultVersion,
    nodes: 1,
    env: Object.fromEntries(
      experimentalSwitches.map((name) => [`RESTATE_${name.toUpperCase().replaceAll('-', '_')}`, 'true']),
    ),
    rows: [
      ['check audit', 'a node'],
      [gate, 'a node'],
      [gate, 'the Admin API'],
      ['can-i register ENDPOINT', 'a node'],
      ['metadata list', 'a node', /schema_registry \d+ \d+ zstdBilrost valid/],
    ],
  },
  {
    title: 'little query memory',
    version: defaultVersion,
    nodes: 1,
    partitions: 24,
    env: { RESTATE_ADMIN__QUERY_ENGINE__MEMORY_SIZE: '4MiB' },
    rows: [
      [gate, 'the Admin API', callsUnread],
      ['can-i register ENDPOINT', 'the Admin API', /the calls could not be read/],
      ['wait --for serving --timeout 1m', 'the Admin API'],
      [gate, 'nginx that refuses above 10 requests a second'],
      [gate, 'nginx that refuses above 2 requests a second'],
      [gate, 'nginx that delays above 5 requests a second'],
    ],
  },
]

/** Limits in front of 24 partitions. A greeting and a probe for each partition make 25 requests, so nothing is repeated after a 429. */
export const limitRows: readonly Row[] = [
  [
    'check audit',
    'nginx that refuses above 2 requests a second',
    /^▲ shop: .*refused \d+ of \d+ probes with HTTP 503/,
  ],
  [
    gate,
    'nginx that answers 429 above 2 requests a second',
    /▲ shop: .*refused \d+ of 25 probes with HTTP 429/,
  ],
  ['wait --for serving --timeout 1m', 'nginx that answers 429 above 2 requests a second'],
]
