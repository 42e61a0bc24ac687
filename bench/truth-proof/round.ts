import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { mountDisk, startCluster } from '@restate-preflight/local-cluster'
import { callAll, type Callers } from './calls.ts'
import { registerService, type CounterService } from './counter-service.ts'
import { keepEvidence } from './evidence.ts'
import { inject, undo, type Stage } from './faults.ts'
import { groupOf } from './network.ts'
import { between, type Random } from './random.ts'
import { describeFault, type Round } from './schedule.ts'
import { runTool, saveSnapshot, type ToolRun } from './tool.ts'
import {
  answerMs,
  graceMs,
  isCalm,
  suspects,
  verdictOn,
  type Intervention,
  type Verdict,
} from './verdicts.ts'

export interface Setting {
  readonly cli: string
  readonly partitions: number
  readonly canCut: boolean
  readonly service: CounterService
  /** The folder for evidence. Files of correct runs are deleted. */
  readonly out: string
  readonly random: Random
  readonly signal: AbortSignal
  readonly say: (kind: string, text: string) => void
}

/** A run of the tool, and the results of the callers. */
export interface Judged {
  readonly run: ToolRun
  readonly verdict: Verdict
  readonly wasCalm: boolean
  readonly callsHung: boolean
}

export interface Played {
  readonly judged: readonly Judged[]
  readonly calls: Callers['calls']
}

/** Starts a cluster, injects and removes the faults of the round, and runs the tool continuously. */
export const play = async (round: Round, name: string, setting: Setting): Promise<Played> => {
  const { partitions, canCut, service, signal, say } = setting
  const { roles } = round.layout
  const mounted = mountDisk()
  using disk = 'path' in mounted ? mounted : undefined
  await using cluster = await startCluster({
    driver: 'processes',
    version: '1.8.1',
    nodes: Object.entries(roles).map(([each, own], index) => ({
      name: each,
      roles: own,
      ...(canCut && { gid: groupOf(index) }),
      ...(disk && each === 'n3' && { env: { RESTATE_BASE_DIR: join(disk.path, each) } }),
    })),
    signal,
    startTimeoutMs: 60_000,
  })
  const interventions: Intervention[] = []
  const intervene = async (text: string, heals: boolean, act: () => Promise<void>): Promise<void> => {
    say('fault', text)
    const beganMs = performance.now()
    const index = interventions.push({ text, beganMs, endedMs: null, heals }) - 1
    await act()
    interventions[index] = { text, beganMs, endedMs: performance.now(), heals }
  }
  await intervene('provision a new cluster', true, async () => {
    await cluster.provision({ partitions })
    await registerService(cluster.nodes[0]?.adminUrl ?? '', service)
  })
  const ingresses = cluster.nodes.filter((node) => roles[node.name]?.includes('http-ingress'))
  await using callers = callAll(ingresses, partitions)
  const ending = new AbortController()
  const stage: Stage = { cluster, callers, disk, signal: AbortSignal.any([signal, ending.signal]) }
  const doubts = { settled: Promise.resolve() }
  const judged: Judged[] = []
  const watching = watch({ name, setting, stage, interventions, doubts, judged })
  const playing = async (): Promise<void> => {
    for (const { restMs, fault, lastsMs } of round.steps) {
      await delay(restMs, undefined, { signal: stage.signal })
      await doubts.settled
      await intervene(describeFault(fault), fault.kind === 'restart', async () => {
        await inject(fault, stage)
        if (fault.kind === 'restart') await undo(fault, stage)
      })
      await delay(lastsMs, undefined, { signal: stage.signal })
      await doubts.settled
      if (fault.kind !== 'restart' && fault.kind !== 'sealed log')
        await intervene(`end of: ${describeFault(fault)}`, true, () => undo(fault, stage))
    }
  }
  try {
    // If one of them fails, the other one is aborted.
    await Promise.race([playing(), watching])
  } catch (error) {
    signal.throwIfAborted()
    say('note', `round aborted: ${String(error)}`)
  } finally {
    ending.abort(new Error('the round has ended'))
  }
  await watching.catch(() => undefined)
  return { judged, calls: callers.calls }
}

interface Watch {
  readonly name: string
  readonly setting: Setting
  readonly stage: Stage
  readonly interventions: readonly Intervention[]
  /** While a pass may be wrong, the next fault is delayed, because it would affect the result. */
  readonly doubts: { settled: Promise<void> }
  readonly judged: Judged[]
}

const watch = async (watched: Watch): Promise<void> => {
  const { name, setting, stage, judged } = watched
  while (!stage.signal.aborted) {
    const folder = join(setting.out, `${name}-check-${judged.length + 1}`)
    await mkdir(folder, { recursive: true })
    const run = await runTool(setting.cli, stage.cluster, folder, setting.random, stage.signal)
    if (stage.signal.aborted) {
      await rm(folder, { recursive: true })
      break
    }
    const judging = judge(run, folder, watched)
    watched.doubts.settled = judging.then(
      () => undefined,
      () => undefined,
    )
    judged.push(await judging)
    await delay(between(setting.random, 0, 6_000), undefined, { signal: stage.signal }).catch(() => undefined)
  }
}

const judge = async (run: ToolRun, folder: string, watched: Watch): Promise<Judged> => {
  const { setting, stage, interventions } = watched
  const { callers, cluster } = stage
  const record = { calls: callers.calls, interventions }
  const hung = suspects(run, record, run.endedMs)
  const took = `${((run.endedMs - run.beganMs) / 1_000).toFixed(1)} s`
  const hanging = hung.length > 0 ? ` · calls hang on ${hung.join(', ')}` : ''
  setting.say('check', `exit ${run.exitCode ?? 'none'} · ${run.summary} · ${took} · ${run.command}${hanging}`)
  const isInDoubt = run.exitCode === 0 ? hung.length > 0 : isCalm(run, record)
  if (isInDoubt)
    await Promise.all([
      saveSnapshot(setting.cli, run.addresses, folder, stage.signal),
      ...(run.exitCode === 0 ? [untilDecided(run, hung, stage)] : []),
    ])
  const verdict = verdictOn(run, record)
  if (verdict.kind === 'right') await rm(folder, { recursive: true, force: true })
  else {
    const name = `${folder.split('/').at(-1)}-${verdict.kind.replace(' ', '-')}`
    const kept = await keepEvidence(folder, name, { run, verdict, interventions, callers, cluster })
    const where = verdict.kind === 'false pass' ? ` on ${verdict.partitions.join(', ')}` : ''
    setting.say('WRONG', `${verdict.kind}${where}, saved in ${kept}`)
  }
  return { run, verdict, wasCalm: isCalm(run, record), callsHung: hung.length > 0 }
}

/** Waits until pending calls are answered, or until new calls have had enough time. */
const untilDecided = async (
  run: ToolRun,
  hung: readonly number[],
  { callers, signal }: Stage,
): Promise<void> => {
  callers.begin(hung)
  const lastMs = performance.now() + graceMs + answerMs + 500
  const record = { calls: callers.calls, interventions: [] }
  while (performance.now() < lastMs && suspects(run, record, performance.now()).length > 0)
    await delay(200, undefined, { signal })
}
