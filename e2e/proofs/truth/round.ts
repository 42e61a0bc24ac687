import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, mountDisk, startCluster } from '@restate-preflight/local-cluster'
import {
  callAll,
  type Callers,
  type CounterService,
  groupOf,
  type Intervention,
  openShop,
} from '@restate-preflight/local-cluster/harness'
import { inject, undo, type Stage } from './faults.ts'
import { describeFault, plannedMs, warmUpMs, type Round, type Step } from './schedule.ts'
import { callServices } from './service-calls.ts'
import {
  breakServices,
  ledger,
  requestLimit,
  type ServiceFault,
  type ServiceStage,
} from './service-faults.ts'
import { blipMs, type Breakage } from './service-verdicts.ts'
import { watch, type Judged, type WatchSetting, type Watcher } from './watch.ts'
import { serveUnusualServices } from './workloads.ts'

export interface Setting extends WatchSetting {
  readonly partitions: number
  readonly canCut: boolean
  readonly service: CounterService
  readonly signal: AbortSignal
}

export interface Played {
  readonly judged: readonly Judged[]
  readonly calls: Callers['calls']
  /** Why the round proves less than it should. */
  readonly gaps: readonly string[]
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
    env: round.serviceFaults.includes('ingress-full')
      ? { RESTATE_INGRESS__CONCURRENT_API_REQUESTS_LIMIT: String(requestLimit) }
      : {},
    signal,
    startTimeoutMs: 60_000,
  })
  const developer = developerAt(cluster.node('n1'))
  const interventions: Intervention[] = []
  await intervene({ interventions, say }, 'provision a new cluster', true, async () => {
    await cluster.provision({ partitions })
    await developer.register(service)
  })
  await using unusual = await serveUnusualServices()
  await developer.register(unusual)
  await using shop = openShop(cluster.node('n1'), [ledger])
  await shop.release()
  const ingresses = cluster.nodes.filter((node) => roles[node.name]?.includes('http-ingress'))
  await using callers = callAll(ingresses, partitions)
  await using serviceCallers = callServices(ingresses, developer, setting.random)
  const ending = new AbortController()
  const stage = {
    cluster,
    callers,
    disk,
    shop,
    developer,
    ingresses,
    signal: AbortSignal.any([signal, ending.signal]),
  }
  const breakages: Breakage[] = []
  const seen = { calls: callers.calls, serviceCalls: serviceCallers.calls, interventions, breakages }
  const watcher = watch({ name, setting, stage, serviceCallers, seen })
  const gaps: string[] = []
  try {
    // If one of them fails, the other one is aborted.
    await Promise.race([
      playAll(round, { stage, watcher, interventions, breakages, gaps, say }),
      watcher.ended,
    ])
  } catch (error) {
    signal.throwIfAborted()
    say('note', `round aborted: ${String(error)}`)
  } finally {
    ending.abort(new Error('the round has ended'))
  }
  await watcher.ended.catch(() => undefined)
  const missed = round.serviceFaults.slice(breakages.filter(({ repairedMs }) => repairedMs !== null).length)
  return {
    judged: watcher.judged,
    calls: callers.calls,
    gaps: [...gaps, ...missed.map((fault) => `${fault}: the round was aborted`)],
  }
}

interface Playing {
  readonly stage: Stage & ServiceStage
  readonly watcher: Watcher
  readonly interventions: Intervention[]
  readonly breakages: Breakage[]
  readonly gaps: string[]
  readonly say: Setting['say']
}

const playAll = async ({ serviceFaults, steps }: Round, playing: Playing): Promise<void> => {
  const plannedEndMs = performance.now() + plannedMs(serviceFaults)
  await delay(warmUpMs, undefined, { signal: playing.stage.signal })
  for (const fault of serviceFaults) await playServiceFault(fault, playing)
  const lateMs = performance.now() - plannedEndMs
  for (const step of steps) {
    // The rest before the last fault only fills the round.
    const restMs = step === steps.at(-1) ? Math.max(0, step.restMs - lateMs) : step.restMs
    await playStep({ ...step, restMs }, playing)
  }
}

/** A check waits for a young failure. If the next change came meanwhile, any result of that check would be right. */
const playServiceFault = async (fault: ServiceFault, playing: Playing): Promise<void> => {
  const { stage, watcher, breakages, gaps, say } = playing
  await watcher.undisputed()
  say('fault', fault)
  const breakage = { text: fault, beganMs: performance.now(), repairedMs: null }
  const index = breakages.push(breakage) - 1
  const repair = await breakServices(fault, stage)
  if (fault === 'blip') {
    watcher.hurry()
    await delay(blipMs, undefined, { signal: stage.signal })
  } else if (!(await watcher.until(({ mustFail }) => mustFail === 'services')))
    gaps.push(`${fault}: no check began after callers had failed for long enough`)
  say('fault', `end of: ${fault}`)
  await repair()
  const repairedMs = performance.now()
  breakages[index] = { ...breakage, repairedMs }
  const isAfterwards = ({ run, mustPass }: Judged) => run.beganMs > repairedMs && mustPass.length > 0
  if (!(await watcher.until(isAfterwards))) gaps.push(`${fault}: callers did not succeed after the repair`)
}

const playStep = async ({ restMs, fault, lastsMs }: Step, playing: Playing): Promise<void> => {
  const { stage, watcher } = playing
  await delay(restMs, undefined, { signal: stage.signal })
  await watcher.undisputed()
  await intervene(playing, describeFault(fault), fault.kind === 'restart', async () => {
    await inject(fault, stage)
    if (fault.kind === 'restart') await undo(fault, stage)
  })
  await delay(lastsMs, undefined, { signal: stage.signal })
  await watcher.undisputed()
  if (fault.kind !== 'restart' && fault.kind !== 'sealed log')
    await intervene(playing, `end of: ${describeFault(fault)}`, true, () => undo(fault, stage))
}

const intervene = async (
  { interventions, say }: Pick<Playing, 'interventions' | 'say'>,
  text: string,
  heals: boolean,
  act: () => Promise<void>,
): Promise<void> => {
  say('fault', text)
  const beganMs = performance.now()
  const index = interventions.push({ text, beganMs, endedMs: null, heals }) - 1
  await act()
  interventions[index] = { text, beganMs, endedMs: performance.now(), heals }
}
