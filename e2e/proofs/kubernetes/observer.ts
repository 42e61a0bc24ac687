/**
 * Watches a step without asking the guard. A pod has a preStop hook that waits for the observer. So once Kubernetes has decided to stop a
 * pod, and can no longer take that back, its node still runs while the observer asks `can-i`. This gives the cluster a second or more to
 * recover, with and without the guard.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { getMetadata } from '@restate-preflight/local-cluster'
import { callAll, until } from '@restate-preflight/local-cluster/harness'
import { hostAddress } from '@restate-preflight/local-cluster/kubernetes'
import type { Handover, Outcome } from './outcome.ts'
import { type Pod, watchPods } from './pods.ts'
import { hostOf, namespace, partitions, podNames, type Stage } from './stage.ts'

export const preStopPort = 9_000

/** What a step can do through the observer. */
export interface Scene {
  /** Suspends the process of a pod, until the result is disposed. */
  hang(pod: string): Promise<AsyncDisposable>
  /** Waits until Kubernetes has decided to stop a pod. */
  untilFirstStop(): Promise<void>
  /** Waits until the pods that are terminating have got their signal. */
  untilReleased(): Promise<void>
  /** Waits until new pods with these names are ready. */
  untilReplaced(pods: readonly string[]): Promise<void>
}

/** The kubelet and the observer learn of a deletion at about the same time. */
const lagMs = 200

const answers: Readonly<Record<number, Handover['answer']>> = { 0: 'yes', 4: 'not now', 5: 'no' }

/** Runs a step while a service is called on all partitions, and the metadata store is read. */
export const observe = async (stage: Stage, step: (scene: Scene) => Promise<void>): Promise<Outcome> => {
  const hung = new Set<string>()
  const serving = new Set<string>()
  const handovers = new Map<string, Promise<Handover>>()
  const ingresses = podNames.map((name) => ({
    name,
    ingressUrl: `http://${hostOf(name)}:8080`,
    running: true,
  }))
  await using callers = callAll(ingresses, partitions)
  using metadata = readMetadata()
  let beforeFirstStopMs: number | undefined

  /** Like a load balancer, the callers only use pods that are ready. */
  const route = ({ name, isReady }: Pick<Pod, 'name' | 'isReady'>): void => {
    if (isReady && !hung.has(name)) {
      if (!serving.has(name)) callers.use(name)
      serving.add(name)
    } else {
      callers.avoid(name)
      serving.delete(name)
    }
  }
  const judge = async ({ name: pod, isCrashing }: Pod): Promise<Handover> => {
    beforeFirstStopMs ??= metadata.takeLongestGapMs()
    await delay(lagMs)
    const now = pods.all()
    const othersRunning = now.filter(
      ({ name, isRunning }) => name !== pod && isRunning && !hung.has(name),
    ).length
    // No hook holds a pod without a process, so `can-i` would be asked about its successor.
    if (isCrashing) return { pod, answer: null, reason: '', othersRunning }
    const stopping = now.filter(({ isTerminating }) => isTerminating).map(({ name }) => name)
    const { exitCode = -1, all } = await stage.preflight('can-i', 'stop', ...new Set([pod, ...stopping]))
    return {
      pod,
      answer: answers[exitCode] ?? 'unknown',
      reason: all.replaceAll(/\s+/g, ' ').slice(0, 240),
      othersRunning,
    }
  }
  await using pods = await watchPods(stage, (pod) => {
    route(pod)
    if (pod.isTerminating && !handovers.has(pod.uid)) handovers.set(pod.uid, judge(pod))
  })
  const untilReleased = async (): Promise<void> => {
    await delay(lagMs)
    await Promise.all(handovers.values())
  }
  await using hook = createServer((_, response) => {
    void untilReleased().then(() => response.setHeader('connection', 'close').end())
  })
  await once(hook.listen(preStopPort, hostAddress), 'listening')

  const before = new Set(pods.all().map(({ uid }) => uid))
  const beganMs = performance.now()
  await step({
    hang: async (name) => {
      hung.add(name)
      route({ name, isReady: false })
      await stage.kubernetes.signal('SIGSTOP', '-n', namespace, name)
      return {
        [Symbol.asyncDispose]: async () => {
          await stage.kubernetes.signal('SIGCONT', '-n', namespace, name)
          hung.delete(name)
          pods.all().forEach(route)
        },
      }
    },
    untilFirstStop: () => until('a pod is terminating', () => handovers.size > 0),
    untilReleased,
    untilReplaced: (names) =>
      until(`${names.join(', ')} are replaced`, () =>
        pods.all().every(({ name, uid, isReady }) => !names.includes(name) || (isReady && !before.has(uid))),
      ),
  })
  const durationMs = performance.now() - beganMs
  const calls = [...callers.calls]
  await until('all calls have ended', () =>
    calls.every((call) => (call.answeredMs ?? call.givenUpMs) !== null),
  )
  return {
    handovers: await Promise.all(handovers.values()),
    withoutMetadataMs: metadata.takeLongestGapMs(),
    withoutMetadataBeforeMs: beforeFirstStopMs ?? 0,
    calls: calls.length,
    unanswered: calls.filter(({ answeredMs }) => answeredMs === null).length,
    longestCallMs: Math.max(
      0,
      ...calls.map((call) => (call.answeredMs ?? call.givenUpMs ?? 0) - call.beganMs),
    ),
    durationMs,
  }
}

/** Each node is asked in a loop of its own, so that one that hangs does not delay the others. Taking a result starts a new measurement. */
const readMetadata = (): Disposable & { takeLongestGapMs(): number } => {
  const ending = new AbortController()
  let lastMs = performance.now()
  let longestMs = 0
  const longestGapMs = () => Math.max(longestMs, performance.now() - lastMs)
  const keepReading = async (pod: string): Promise<void> => {
    while (!ending.signal.aborted) {
      const value = await getMetadata(`http://${hostOf(pod)}:5122`, 'nodes_config').catch(() => undefined)
      if (value !== undefined) {
        longestMs = longestGapMs()
        lastMs = performance.now()
      }
      await delay(400)
    }
  }
  for (const pod of podNames) void keepReading(pod)
  return {
    takeLongestGapMs: () => {
      const gapMs = longestGapMs()
      longestMs = 0
      lastMs = performance.now()
      return gapMs
    },
    [Symbol.dispose]: () => ending.abort(),
  }
}
