import type { HistoryEvent, HistoryReport } from '@restate-preflight/engine'

const at = (time: string) => `2026-12-12T${time}:00.000Z`

const event = (
  kind: HistoryEvent['kind'],
  value: string,
  [since, lastSeen, until]: readonly [string, string, string?],
  change: Partial<HistoryEvent> = {},
): HistoryEvent => ({
  ...{ kind, value, node: null, before: null },
  ...{ since: at(since), lastSeenAt: at(lastSeen), until: until === undefined ? null : at(until) },
  run: `${since.replace(':', '')}c7e1-6b1f-4c0a-9a52-3d8e5f7b2a90`,
  ...change,
})

/** The history of a cluster with an event of each kind. */
export const history: HistoryReport = {
  schemaVersion: '2.0.0',
  cluster: 'shop',
  from: '2026-12-05T09:00:00.000Z',
  until: at('09:00'),
  before: null,
  nodes: [
    { id: 'N1', name: 'n1', restarts: 0 },
    { id: 'N2', name: 'n2', restarts: 3 },
    { id: 'N3', name: null, restarts: 1 },
  ],
  events: [
    event('cluster', 'degraded', ['03:10', '03:13', '03:14']),
    event('node', 'unreachable', ['03:10', '03:13', '03:14'], { node: 'N2' }),
    event('metadata-leader', 'N1', ['03:10', '09:00'], { before: 'N2' }),
    event('process', '7', ['03:14', '09:00'], { node: 'N2', before: '6' }),
    event('process', '9', ['04:00', '09:00'], { node: 'N2', before: '7' }),
    event('version', '1.7.1', ['04:00', '09:00'], { node: 'N2', before: '1.7.0' }),
    event('fingerprint', '4711', ['04:30', '09:00'], { before: '815', run: null }),
    event('finding', 'Partition 4 is not making progress', ['05:00', '05:00', '06:00']),
    event('finding', 'n2 (N2) has almost no disk space left', ['06:46', '09:00'], { node: 'N2' }),
    event('node', 'hung', ['06:46', '09:00'], { node: 'N3' }),
    event('node', 'shutting-down', ['09:00', '09:00'], { node: 'N1' }),
  ],
  omitted: 2,
  runs: [
    {
      ...{ id: '4f1c09a2-5d0e-4a4e-9d57-0c1f7a1f3b11', endedAt: at('08:59'), profile: 'default' },
      ...{ verdict: 'ok', state: 'serving', findings: 0 },
    },
    {
      ...{ id: 'b07d5e11-8c1a-4f6b-8a0e-6a2f0c9d7e22', endedAt: at('09:00'), profile: 'pre-deploy' },
      ...{ verdict: 'failing', state: 'degraded', findings: 2 },
    },
  ],
  hasEarlierRuns: true,
}
