import { mkdir, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { answerMs, graceMs, suspects } from '@restate-preflight/local-cluster/harness'
import { keepEvidence } from './evidence.ts'
import type { Stage } from './faults.ts'
import { judgementOf, type Judgement, type Seen } from './judgement.ts'
import { between, type Random } from './random.ts'
import type { ServiceCallers } from './service-calls.ts'
import { failingHandlers, haveCallersSucceeded } from './service-verdicts.ts'
import { runTool, saveSnapshot, type ToolRun } from './tool.ts'

export interface WatchSetting {
  /** The folder for evidence. Files of correct runs are deleted. */
  readonly out: string
  readonly random: Random
  readonly say: (kind: string, text: string) => void
}

/** A run of the tool, and the results of the callers. */
export interface Judged extends Judgement {
  readonly run: ToolRun
}

export interface Watcher {
  readonly judged: readonly Judged[]
  /** Settles after the signal of the stage was aborted, or with an error. */
  readonly ended: Promise<void>
  /** While a pass may be wrong, the next fault must wait, because it would affect the result. */
  undisputed(): Promise<void>
  /** Waits until another run is as wanted. Resolves to false if that takes too long. */
  until(isWanted: (judged: Judged) => boolean): Promise<boolean>
  /** Ends the pause before the next run. */
  hurry(): void
}

interface Watched {
  readonly name: string
  readonly setting: WatchSetting
  readonly stage: Stage
  readonly serviceCallers: ServiceCallers
  readonly seen: Seen
}

/** Enough for a run that has just begun, and for the next one. */
const patienceMs = 120_000

/** Runs the tool again and again, with random pauses, and judges each run. */
export const watch = (watched: Watched): Watcher => {
  const { name, setting, stage } = watched
  const judged: Judged[] = []
  let judging: Promise<unknown> = Promise.resolve()
  let pause = new AbortController()

  const repeat = async (): Promise<void> => {
    while (!stage.signal.aborted) {
      const folder = join(setting.out, `${name}-check-${judged.length + 1}`)
      await mkdir(folder, { recursive: true })
      const run = await runTool(stage.cluster, folder, setting.random, stage.signal)
      if (stage.signal.aborted) return rm(folder, { recursive: true })
      await (judging = judge(run, folder, watched).then((one) => judged.push(one)))
      const signal = AbortSignal.any([stage.signal, pause.signal])
      await delay(between(setting.random, 0, 6_000), undefined, { signal }).catch(() => undefined)
      pause = new AbortController()
    }
  }

  return {
    judged,
    ended: repeat(),
    undisputed: async () => void (await judging.catch(() => undefined)),
    until: async (isWanted) => {
      const known = judged.length
      const isThere = () => judged.slice(known).some(isWanted)
      await waitWhile(() => !isThere(), patienceMs, stage.signal)
      return isThere()
    },
    hurry: () => pause.abort(),
  }
}

const judge = async (run: ToolRun, folder: string, watched: Watched): Promise<Judged> => {
  const { setting, stage, seen } = watched
  const { callers, cluster, signal } = stage
  const hung = suspects(run, seen, run.endedMs)
  const took = `${((run.endedMs - run.beganMs) / 1_000).toFixed(1)} s`
  const failing = failingHandlers(run, seen)
  const notes = [
    ...(hung.length > 0 ? [`calls hang on ${hung.join(', ')}`] : []),
    ...(failing.length > 0 ? [`calls fail to ${failing.slice(0, 3).join(', ')}`] : []),
  ]
  setting.say(
    'check',
    [`exit ${run.exitCode ?? 'none'}`, run.summary, took, run.command, ...notes].join(' · '),
  )
  const succeeded = () => haveCallersSucceeded(run, seen, performance.now())
  const isInDoubt = run.exitCode === 0 ? notes.length > 0 : succeeded() !== 'no'
  await Promise.all([
    isInDoubt && saveSnapshot(run.addresses, folder, signal),
    isInDoubt && run.exitCode === 0 && untilDecided(run, hung, watched),
    waitWhile(() => succeeded() === 'not yet', patienceMs, signal),
  ])
  const judgement = judgementOf(run, seen, performance.now())
  const { verdict } = judgement
  if (verdict.kind === 'right') await rm(folder, { recursive: true, force: true })
  else {
    const name = `${basename(folder)}-${verdict.kind.replace(' ', '-')}`
    const kept = await keepEvidence(folder, name, { run, verdict, seen, callers, cluster })
    const where = verdict.kind === 'false pass' ? ` on ${verdict.failing.join(', ')}` : ''
    setting.say('WRONG', `${verdict.kind}${where}, saved in ${kept}`)
  }
  return { run, ...judgement }
}

/** Waits until failing calls succeed, or until new calls have had enough time. */
const untilDecided = async (
  run: ToolRun,
  hung: readonly number[],
  { stage: { callers, signal }, serviceCallers, seen }: Watched,
): Promise<void> => {
  callers.begin(hung)
  serviceCallers.begin(failingHandlers(run, seen))
  await Promise.all([
    waitWhile(() => suspects(run, seen, performance.now()).length > 0, graceMs + answerMs + 500, signal),
    waitWhile(() => failingHandlers(run, seen).length > 0, graceMs, signal),
  ])
}

const waitWhile = async (holds: () => boolean, atMostMs: number, signal: AbortSignal): Promise<void> => {
  const lastMs = performance.now() + atMostMs
  while (performance.now() < lastMs && holds()) await delay(200, undefined, { signal })
}
