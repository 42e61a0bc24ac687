import type { V1ConfigMap } from '@kubernetes/client-node'
import { hasStatus } from '../api-error.ts'
import type { Guard } from './guard.ts'
import { getObject } from './get-object.ts'
import { emptyState, parseState, type State } from './state.ts'

const key = 'state.json'

/**
 * Reads the shared state. It is empty until the first decision.
 * @throws PreflightError RP1271, or RP2501 to RP2504.
 */
export const readState = async (guard: Guard, signal: AbortSignal): Promise<State> =>
  stateIn(await readConfigMap(guard, signal))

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
    const body = { metadata: { name }, ...stored, data: { ...stored?.data, [key]: JSON.stringify(next) } }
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
