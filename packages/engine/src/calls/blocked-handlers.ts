import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { handlerKey, lifecycleOf, thresholds } from '@restate-preflight/core/host'
import type { Calls } from '@restate-preflight/core/model'
import { registeredHandlers } from './names.ts'

/**
 * The handlers with single calls that cannot continue, and why. It includes all that the checks of services report about open calls,
 * so that no such handler is shown to work.
 */
export const findBlockedHandlers = (snapshot: Snapshot): ReadonlyMap<string, string> => {
  const { polling = [] } = lifecycleOf(snapshot)
  const open = valueOf(snapshot, facts.invocations)?.open ?? []
  const handlers = new Set(registeredHandlers(snapshot).map(handlerKey))
  const deployments = valueOf(snapshot, facts.deployments)
  const blocked = new Map<string, string>()
  const add = (all: readonly Calls[], predicate: string): void => {
    for (const key of all.map(handlerKey)) blocked.set(key, `some calls to ${key} ${predicate}`)
  }

  const withoutSlot = (valueOf(snapshot, facts.callsWithoutSlot) ?? []).filter(hasLasted)
  add(
    open.filter(
      (calls) => calls.status === 'ready' && withoutSlot.some(({ service }) => service === calls.service),
    ),
    'do not start',
  )
  const failing = (valueOf(snapshot, facts.failingCalls) ?? []).filter((calls) => !polling.includes(calls))
  add(
    failing.filter((calls) => hasLasted(calls) || calls.hasFailedAgain === true),
    'keep failing',
  )
  add(
    failing.filter(({ status }) => status === 'paused'),
    'are paused',
  )
  add(valueOf(snapshot, facts.deadlockedCalls) ?? [], 'are deadlocked')
  add(
    open.filter((calls) =>
      calls.deployment === null
        ? calls.status !== 'running' && !handlers.has(handlerKey(calls))
        : deployments?.every(({ id }) => id !== calls.deployment),
    ),
    'need code that is no longer registered',
  )
  return blocked
}

const hasLasted = ({ oldestSeconds }: { readonly oldestSeconds: number }): boolean =>
  oldestSeconds >= thresholds.outageSeconds
