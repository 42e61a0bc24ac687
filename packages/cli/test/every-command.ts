import { resolveSettings } from '@restate-preflight/config'
import type { Config, Plugin, Snapshot } from '@restate-preflight/core'
import { gateAgain, runStatus, type Waiver } from '@restate-preflight/engine'
import { historyAt } from '@restate-preflight/history'
import { canI, planRestart } from '@restate-preflight/maintenance'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { pod } from '@restate-preflight/kubernetes/test/guard-objects'
import { evict, guardIn, verdictIn } from '@restate-preflight/kubernetes/test/guard-scenes'
import { checkCluster } from '../src/check/check-cluster.ts'
import { judgingOf } from '../src/check/judging.ts'
import { prepare, prepareForRestart } from '../src/plugins/prepare.ts'
import { openBanHistory, openHistoryOfRun } from '../src/history/ban-history.ts'
import { recorderIn } from '../src/history/recorder.ts'
import { acme } from './ban-scenes.ts'

const tool = { name: 'restate-preflight', version: '0.0.0' }
const { signal } = new AbortController()

export interface Use {
  readonly flags?: Parameters<typeof resolveSettings>[0]['flags']
  /** For `--accept`, and for the annotation of the pod. */
  readonly accept?: readonly string[]
  readonly plugin?: Plugin
  /** Whether the cluster is read from a file. */
  readonly isSaved?: boolean
}

/** The commands that allow, advise or run a restart, as they are wired in the CLI. Their cluster is `production`, and has the rules of `acme`. */
export const createCommands = (
  given: ClusterBuilder | Snapshot,
  own: Config,
  waivers: readonly Waiver[] = [],
  { flags = {}, accept = [], plugin = acme, isSaved = false }: Use = {},
) => {
  const snapshot = 'build' in given ? given.build() : given
  const config: Config = {
    clusters: { production: { addresses: ['http://127.0.0.1:9'] } },
    settle: 0,
    ...own,
  }
  const loaded = { config, file: null, directory: '/etc/acme', origin: 'none', source: null } as const
  const resolve = (profile: string) => {
    const settings = resolveSettings({ flags, profile, env: {}, config: loaded })
    return { ...settings, plugins: [...settings.plugins, plugin] }
  }
  const source = { live: !isSaved, collect: async () => snapshot, [Symbol.asyncDispose]: async () => {} }
  const check = async (profile: string, isRecorded = false) => {
    const settings = resolve(profile)
    await using history = historyAt(settings.history ?? '')
    const { report } = await checkCluster({
      settings,
      prepared: await prepare(loaded, settings),
      waivers: { file: 'waivers.yaml', waivers },
      tool,
      signal,
      clock: guardIn({}).clock,
      open: async () => source,
      openRecorder: isRecorded ? () => recorderIn(history, settings, { onFailure: () => {} }) : undefined,
    })
    return report
  }
  const prepareQuestion = async () => {
    const settings = resolve('default')
    const checks = (await prepareForRestart(loaded, settings)).plan.planned
    const history = openBanHistory(source, { settings, config, checks })
    return { tool, signal, checks, source, history, accepted: accept, clock: guardIn({}).clock }
  }
  return {
    check,
    /** `gate maintenance --report` on the report of the same gate. */
    gateSaved: async () => {
      const settings = resolve('maintenance')
      const report = await check('maintenance')
      const { plan } = await prepare(loaded, settings)
      return gateAgain(report, settings, { plan, nowMs: Date.parse(report.run.endedAt) })
    },
    status: async () => {
      const settings = resolve('default')
      const prepared = await prepare(loaded, settings)
      const judging = judgingOf(settings, prepared, undefined, tool)
      return runStatus({
        ...judging,
        source,
        history: openHistoryOfRun(source, settings, prepared),
        runId: 'status',
        signal,
      })
    },
    canI: async (step: 'restart' | 'remove' = 'restart', node = 'N1', accepted = accept) =>
      (await canI({ ...(await prepareQuestion()), step, nodes: { names: [node] }, accepted })).report,
    plan: async () => (await planRestart(await prepareQuestion())).report,
    guard: async () => {
      const { checks, history } = await prepareQuestion()
      const change = evict(pod(0, { annotations: { 'restate-preflight/accept': accept.join() } }))
      return verdictIn({ checks, source, change, openHistory: () => history })
    },
  }
}
