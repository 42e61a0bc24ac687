import { resolveSettings } from '@restate-preflight/config'
import type { Config, Snapshot } from '@restate-preflight/core'
import { runStatus, type Waiver } from '@restate-preflight/engine'
import { historyAt } from '@restate-preflight/history'
import { canI, planRestart } from '@restate-preflight/maintenance'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { guardIn, verdictIn } from '@restate-preflight/kubernetes/test/guard-scenes'
import { checkCluster } from '../src/check/check-cluster.ts'
import { judgingOf } from '../src/check/judging.ts'
import { prepare, prepareForRestart } from '../src/plugins/prepare.ts'
import { withBanHistory, withHistoryForAdvice } from '../src/history/ban-history.ts'
import { recorderIn } from '../src/history/recorder.ts'
import { acme } from './ban-scenes.ts'

const tool = { name: 'restate-preflight', version: '0.0.0' }
const { signal } = new AbortController()

/** The commands that allow, advise or run a restart, as they are wired in the CLI. Their cluster is `production`, and has the rules of `acme`. */
export const createCommands = (
  given: ClusterBuilder | Snapshot,
  own: Config,
  waivers: readonly Waiver[] = [],
) => {
  const snapshot = 'build' in given ? given.build() : given
  const config: Config = {
    clusters: { production: { addresses: ['http://127.0.0.1:9'] } },
    settle: 0,
    ...own,
  }
  const loaded = { config, file: null, directory: '/etc/acme', origin: 'none', source: null } as const
  const resolve = (profile: string) => {
    const settings = resolveSettings({ flags: {}, profile, env: {}, config: loaded })
    return { ...settings, plugins: [...settings.plugins, acme] }
  }
  const source = { live: true, collect: async () => snapshot, [Symbol.asyncDispose]: async () => {} }
  const check = async (profile: string, isRecorded = false) => {
    const settings = resolve(profile)
    await using history = historyAt(settings.history ?? '')
    const { report } = await checkCluster({
      settings,
      prepared: await prepare(loaded, settings),
      waivers: { file: 'waivers.yaml', waivers },
      tool,
      signal,
      open: async () => source,
      openRecorder: isRecorded ? () => recorderIn(history, settings, { onFailure: () => {} }) : undefined,
    })
    return report
  }
  const prepareQuestion = async () => {
    const settings = resolve('default')
    const checks = (await prepareForRestart(loaded, settings)).plan.planned
    const compared = withBanHistory(source, { settings, config, checks })
    return { tool, signal, checks, source: compared, clock: guardIn({}).clock }
  }
  return {
    check,
    status: async () => {
      const settings = resolve('default')
      const prepared = await prepare(loaded, settings)
      const judging = judgingOf(settings, prepared, undefined, tool)
      return runStatus({
        ...judging,
        source: withHistoryForAdvice(source, settings, prepared),
        runId: 'status',
        signal,
      })
    },
    canI: async (step: 'restart' | 'remove' = 'restart', node = 'N1', accepted: readonly string[] = []) =>
      (await canI({ ...(await prepareQuestion()), step, nodes: { names: [node] }, accepted })).report,
    plan: async () => (await planRestart(await prepareQuestion())).report,
    guard: async () => verdictIn(await prepareQuestion().then(({ checks, source }) => ({ checks, source }))),
  }
}
