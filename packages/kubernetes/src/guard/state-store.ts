import type { V1ConfigMap, V1ConfigMapList } from '@kubernetes/client-node'
import { hasStatus } from '../api-error.ts'
import type { Guard } from './guard.ts'
import { getObject } from './get-object.ts'
import { emptyState, parseState, type State } from './state.ts'

const key = 'state.json'

/** The guards of a namespace find each other's states by these labels, which the chart also sets. */
const labels = { 'app.kubernetes.io/name': 'restate-preflight', 'app.kubernetes.io/component': 'guard' }

/**
 * Reads the shared state. It is empty until the first decision.
 * @throws PreflightError RP1271, or RP2501 to RP2504.
 */
export const readState = async (guard: Guard, signal: AbortSignal): Promise<State> =>
  stateIn(await readConfigMap(guard, signal))

/**
 * Reads the states of the other guards in the namespace, by the names of their ConfigMaps.
 * @throws PreflightError RP1271, or RP2501 to RP2504.
 */
export const readOtherStates = async (
  { api, settings }: Guard,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, State>> => {
  const labelSelector = Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .join()
  const { items } = await api.request<V1ConfigMapList>({
    verb: 'list',
    resource: 'configmaps',
    namespace: settings.namespace,
    query: { labelSelector },
    signal,
  })
  const others = items.filter(({ metadata }) => metadata?.name !== settings.state)
  return new Map(others.map((configMap) => [configMap.metadata?.name ?? '', stateIn(configMap)]))
}

/**
 * Changes the shared state. Kubernetes refuses the write if another one came first, and `change` then gets the newer state. If it returns
 * null, nothing is written.
 * @returns whether the state was written.
 * @throws PreflightError RP1271, or RP2501 to RP2504, also when the signal fires.
 */
export const changeState = async (
  guard: Guard,
  change: (state: State) => State | null,
  signal: AbortSignal,
): Promise<boolean> => {
  const { namespace, state: name } = guard.settings
  for (;;) {
    const stored = await readConfigMap(guard, signal)
    const next = change(stateIn(stored))
    if (next === null) return false
    // The metadata has the version that was read, and the labels of a chart.
    const metadata = { name, ...stored?.metadata, labels: { ...stored?.metadata?.labels, ...labels } }
    const body = { ...stored, metadata, data: { ...stored?.data, [key]: JSON.stringify(next) } }
    const write = stored === null ? ({ verb: 'create' } as const) : ({ verb: 'update', name } as const)
    try {
      await guard.api.request({ ...write, resource: 'configmaps', namespace, body, signal })
      return true
    } catch (error) {
      if (!hasStatus(error, 409)) throw error
    }
  }
}

/**
 * Stores the weak members that a decision has seen, unless only their figures differ from the state that it has read.
 * @throws PreflightError like `changeState`.
 */
export const rememberWeakMembers = async (
  guard: Guard,
  read: State | undefined,
  seen: State['weakMembers'],
  signal: AbortSignal,
): Promise<void> => {
  const [before, now] = [read?.weakMembers, seen].map((all = []) =>
    all.map(({ node, slowness }) => [node, slowness.stalls, slowness.stalled?.lastAt]).join(),
  )
  if (seen === undefined || before === now) return
  await changeState(
    guard,
    (state) => ({ ...state, weakMembers: seen.length === 0 ? undefined : seen }),
    signal,
  )
}

/** The ConfigMap of the state; null if it does not exist. */
export const readConfigMap = ({ api, settings }: Guard, signal: AbortSignal): Promise<V1ConfigMap | null> =>
  getObject(api, { resource: 'configmaps', namespace: settings.namespace, name: settings.state, signal })

const stateIn = (configMap: V1ConfigMap | null): State => {
  const text = configMap?.data?.[key]
  return text === undefined ? emptyState : parseState(text, configMap?.metadata?.name ?? '')
}
