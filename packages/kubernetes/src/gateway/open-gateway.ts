import { errorRecord, type ErrorRecord, type Fact, facts } from '@restate-preflight/core'
import {
  errorCodes,
  type Gateway,
  kubernetesAddress,
  type Passage,
  ofCluster,
  withFacts,
} from '@restate-preflight/core/host'
import type { OperatorView, Pods } from '@restate-preflight/core/model'
import type { KubernetesApi } from '../api.ts'
import { listRestatePods, type RestatePod } from '../restate-pods.ts'
import { operatorReader } from './operator-resources.ts'
import { expectedPodAt, podAt, startAddresses } from './pod-addresses.ts'
import { missingPod, type PodState, stateOf } from './pod-view.ts'
import { matchPodsToNodes } from './pods-fact.ts'
import { openPortForward, type PortForward } from './port-forward.ts'
import { zoneReader, type Zones } from './zones.ts'
import { factError } from './fact-error.ts'

/** The result of listing the pods. After an error, `pods` are those of the last list, whose states are out of date. */
interface Listing {
  readonly pods: readonly RestatePod[]
  readonly error: ErrorRecord | null
  readonly at: string
}

/**
 * Leads to the pods of Restate in a namespace: directly if this process runs in a pod, or else through port-forwards. `timeoutMs` limits the
 * time to open one.
 */
export const openGateway = (
  api: KubernetesApi,
  namespace: string,
  timeoutMs: number,
): Gateway<AbortSignal> => {
  const place = { context: api.context, namespace }
  const forwards = new Map<string, Promise<PortForward>>()
  const readZones = zoneReader(api)
  const readOperator = operatorReader(api, namespace)
  let operator: Promise<OperatorView> = Promise.resolve({ resources: [], unread: [] })
  let listing: Listing | undefined
  let running: Promise<Listing> | undefined
  /** Every pod that was seen, by name. It shows which addresses belong to a StatefulSet after all its pods are gone. */
  const seen = new Map<string, RestatePod>()
  let zones: Promise<Zones> = Promise.resolve({ zones: new Map(), error: null })
  let start: readonly string[] = []
  let whyNoStart: ErrorRecord | undefined

  /** All calls to a node fail together, and share one request. */
  const list = (signal: AbortSignal): Promise<Listing> =>
    (running ??= listRestatePods(api, namespace, signal)
      .then(
        (pods) => ({ pods, error: null }),
        (error: unknown) => ({ pods: listing?.pods ?? [], error: factError(error) }),
      )
      .then((result) => {
        running = undefined
        for (const pod of result.pods) seen.set(pod.name, pod)
        return (listing = { ...result, at: new Date().toISOString() })
      }))

  /** What Kubernetes shows to be wrong with the pod at an address. */
  const problemAt = ({ pods, error }: Listing, url: string): ErrorRecord | undefined => {
    if (error !== null) return undefined
    const pod = podAt(pods, url)
    if (pod !== undefined) return pod.running ? undefined : notRunning(stateOf(pod))
    const expected = expectedPodAt([...seen.values()], url)
    return expected === undefined ? undefined : notRunning(missingPod(expected))
  }

  /** A failure can be the first sign that the pod has stopped, so it is read again. */
  const causeOf = async (failure: ErrorRecord | undefined, url: string, signal: AbortSignal) => {
    const fresh = await list(signal)
    const pod = podAt(fresh.pods, url)
    const isLost = fresh.error === null && pod !== undefined && stateOf(pod).status === 'NodeLost'
    const isVague = failure === undefined || failure.code === errorCodes.portForwardFailed
    return problemAt(fresh, url) ?? (isLost && isVague ? nodeLost(pod) : failure)
  }

  const forwarded = async (pod: string, port: number, url: string, signal: AbortSignal) => {
    const key = `${pod}:${port}`
    const opening = forwards.getOrInsertComputed(key, () =>
      openPortForward(api, { namespace, pod, port }, timeoutMs),
    )
    const forward = await opening
    const sinceMs = performance.now()
    const failure = await forward.prepare(signal)
    if (failure !== undefined) return causeOf(failure, url, signal)
    return {
      host: '127.0.0.1',
      port: forward.port,
      isForwarded: true,
      causeOfFailure: async (ending) => causeOf(await forward.failureSince(sinceMs), url, ending),
    } satisfies Passage<AbortSignal>
  }

  return {
    find: async (given, signal) => {
      const { pods, error } = await list(signal)
      zones = readZones(error === null ? pods : [], signal)
      if (error === null) operator = readOperator(signal)
      try {
        start = startAddresses(pods, given, namespace)
      } catch (thrown) {
        whyNoStart = error ?? factError(thrown)
      }
      return start.length > 0 ? start : [kubernetesAddress(place)]
    },
    open: async (url, port, signal) => {
      if (url === kubernetesAddress(place)) return whyNoStart
      const current = listing ?? (await list(signal))
      const pod = podAt(current.pods, url)
      const problem = problemAt(current, url)
      if (problem !== undefined) return problem
      // Without the API, the names of the pods still work from another pod.
      if (api.context === null && (current.error !== null || pod?.ip == null)) return undefined
      if (pod === undefined) return current.error ?? undefined
      const wanted = port ?? pod.fabricPort
      if (api.context !== null) return forwarded(pod.name, wanted, url, signal).catch(factError)
      const causeOfFailure = (ending: AbortSignal) => causeOf(undefined, url, ending)
      return { host: pod.ip ?? '', port: wanted, isForwarded: false, causeOfFailure }
    },
    describe: async (snapshot) => {
      if (listing === undefined) return snapshot
      const { pods, error, at } = listing
      const fact: Fact<Pods> =
        error === null
          ? {
              status: 'collected',
              value: { ...matchPodsToNodes(pods, snapshot.nodes, await zones), operator: await operator },
              node: null,
              readAt: at,
            }
          : { status: 'unavailable', error, askedAt: at, gaveUpAt: at }
      const first = podAt(pods, snapshot.addresses[0] ?? '') ?? pods[0]
      return {
        ...withFacts(snapshot, ofCluster(facts.pods, fact)),
        kubernetes: { ...place, statefulSet: first?.statefulSet ?? null },
      }
    },
    [Symbol.asyncDispose]: async () => {
      for (const opened of await Promise.allSettled(forwards.values()))
        if (opened.status === 'fulfilled') opened.value[Symbol.dispose]()
    },
  }
}

const notRunning = ({ name, status }: PodState): ErrorRecord =>
  errorRecord('RP2506', {
    message: `the pod ${name} ${status === 'Missing' ? 'does not exist' : `is not running (${status})`}`,
  })

const nodeLost = ({ name, kubeNode }: RestatePod): ErrorRecord =>
  errorRecord('RP2507', { message: `the Kubernetes node ${kubeNode} of the pod ${name} does not respond` })
