import { resolveSettings } from '@restate-preflight/config'
import {
  type Check,
  type Config,
  defineCheck,
  definePlugin,
  facts,
  type Snapshot,
} from '@restate-preflight/core'
import { recordedSource, type Report, type Waiver } from '@restate-preflight/engine'
import { historyAt } from '@restate-preflight/history'
import { checkCluster } from '../src/check/check-cluster.ts'
import { prepare } from '../src/plugins/prepare.ts'
import { recorderIn } from '../src/history/recorder.ts'

/** Few enough to count by hand. The last check of consistency only runs with a history. */
const selected = [
  'provisioning/replication-applied',
  'health/node-alive',
  'consistency/cache-matches-store',
  'consistency/metadata-not-edited',
  'services/calls-succeed',
]

export interface Circumstances {
  readonly rule?: Check | readonly Check[]
  /** What a read of these facts returns. Default: the snapshots of the recording. */
  readonly read?: (snapshot: Snapshot, needs: ReadonlySet<string>) => Snapshot
  readonly config?: Config
  readonly advisory?: readonly string[]
  readonly waivers?: readonly Waiver[]
  readonly hasBrokenHistory?: boolean
  /** The file in which the run is recorded. */
  readonly history?: string
}

/** The report of a few checks for the configured cluster `production`. */
export const reportOn = async (snapshot: Snapshot, circumstances: Circumstances = {}): Promise<Report> => {
  const { rule, read, advisory = [], waivers = [], hasBrokenHistory = false } = circumstances
  const custom = rule === undefined ? [] : [definePlugin('acme', [rule].flat())]
  const config: Config = {
    clusters: { production: { addresses: ['http://127.0.0.1:9'] } },
    profiles: { default: { select: [...selected, ...custom.map(({ namespace }) => namespace)], advisory } },
    confirm: 'off',
    settle: 0,
    ...circumstances.config,
  }
  const loaded = { config, file: null, directory: '/etc/acme', origin: 'none', source: null } as const
  const given = resolveSettings({ flags: {}, env: {}, config: loaded })
  const settings = { ...given, plugins: [...given.plugins, ...custom] }
  // A folder cannot be opened as a database.
  await using history = historyAt(circumstances.history ?? import.meta.dirname)
  const isRecorded = hasBrokenHistory || circumstances.history !== undefined
  const { report } = await checkCluster({
    settings,
    prepared: await prepare(loaded, settings),
    waivers: { file: 'waivers.yaml', waivers },
    tool: { name: 'restate-preflight', version: '0.0.0' },
    open: async () => ({
      ...recordedSource(snapshot),
      ...(read && { collect: async ({ needs }) => read(snapshot, needs) }),
      live: true,
      [Symbol.asyncDispose]: async () => {},
    }),
    openRecorder: isRecorded ? () => recorderIn(history, settings, { onFailure: () => {} }) : undefined,
    signal: new AbortController().signal,
  })
  return report
}

export const failingRule: Check = defineCheck({
  id: 'acme/private',
  should: 'services are private',
  severity: 'high',
  facts: { services: facts.services },
  run: ({ report }) => report('Cart is public', { fix: 'Set ingressPrivate.' }),
})

export const crashingRule: Check = {
  ...failingRule,
  run: () => {
    throw new Error('no such field')
  },
}

export const deadNodeWaiver: Waiver = {
  id: 'repair',
  check: 'health/node-alive',
  message: null,
  key: null,
  targets: null,
  reason: 'its disk is replaced',
  owner: null,
  ticket: null,
  createdAt: null,
  maxMagnitude: null,
  severity: null,
  cluster: null,
  expiresAt: '2999-01-01T00:00:00Z',
}
