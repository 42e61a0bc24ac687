import type { Decision, FleetParts, NewAlert, Watch } from '@restate-preflight/history'
import { type Outlines, listFleetReceivers } from './outline.ts'
import { type Alert, changeWordOf, titleOf } from '../alerts/alert.ts'
import { type AlertState, alertStateIn, type Transition } from '../alerts/state.ts'

/** Computes the next state of a cluster. Its state is null if it has none yet. */
export type AlertUpdate = (state: AlertState | null, outlines: Outlines) => Transition

/** The alert states of all clusters. */
export interface Ledger {
  readonly entryFor: (cluster: string) => LedgerEntry
  /** The current state of each cluster that has one. */
  readonly states: () => Promise<ReadonlyMap<string, AlertState | null>>
}

/** One change of the alert state of a cluster. */
export interface LedgerEntry {
  /** Called by the history, in its transaction. */
  decide(stored: unknown, fleet: FleetParts, update: AlertUpdate): Decision
  /** Call it once the transaction has been committed. */
  saved(): void
  /** Decides in memory instead, and sends the alerts from there. The next entry that is saved continues from this state. */
  keepInMemory(update: AlertUpdate): void
}

interface LedgerInput {
  readonly watch: Watch
  /** The configurations that count. With the stored workers, a decision does not depend on what this process has heard of them. */
  readonly outlines: (fleet?: FleetParts) => Outlines
  readonly sendFromMemory: (receiver: string, alert: Alert) => void
  readonly log: (line: string) => void
}

interface Remembered {
  readonly state: AlertState | null
  /** Alerts that were sent from memory, and are not in the list of the history yet. Null if the history has the state. */
  readonly unsaved: readonly NewAlert[] | null
}

const maxUnsaved = 100

/** Changes alert states in the history. It remembers them, so that alerts go on while the history of a single process cannot be written. */
export const alertLedger = async ({ watch, outlines, sendFromMemory, log }: LedgerInput): Promise<Ledger> => {
  const remembered = new Map<string, Remembered>()
  const states: Ledger['states'] = async () => {
    // The next run reports that the history is not available.
    for (const [cluster, stored] of await watch.states().catch(() => []))
      if (remembered.get(cluster)?.unsaved == null)
        remembered.set(cluster, { state: alertStateIn(stored), unsaved: null })
    return new Map([...remembered].map(([cluster, { state }]) => [cluster, state]))
  }
  await states()
  const addressed = ({ alerts }: Transition, all: Outlines) =>
    alerts.map(({ last, peak }) => ({
      id: last.id,
      body: last,
      receivers: listFleetReceivers(all, last.cluster, peak),
    }))
  const remember = (cluster: string, { state, alerts }: Transition, unsaved: Remembered['unsaved']) => {
    remembered.set(cluster, { state, unsaved })
    for (const { last } of alerts) log(`${changeWordOf(last)}: ${titleOf(last)}`)
  }
  const entryFor: Ledger['entryFor'] = (cluster) => {
    let decided: Transition | undefined
    return {
      decide: (stored, fleet, update) => {
        const all = outlines(fleet)
        const { state = null, unsaved = null } = remembered.get(cluster) ?? {}
        decided = update(unsaved === null ? alertStateIn(stored) : state, all)
        return { state: decided.state, alerts: [...(unsaved ?? []), ...addressed(decided, all)] }
      },
      saved: () => {
        if (decided !== undefined) remember(cluster, decided, null)
      },
      keepInMemory: (update) => {
        const { state = null, unsaved = null } = remembered.get(cluster) ?? {}
        const transition = update(state, outlines())
        const alerts = addressed(transition, outlines())
        for (const { body, receivers } of alerts)
          for (const receiver of receivers) sendFromMemory(receiver, body)
        const listed = alerts.map((alert) => ({ ...alert, receivers: [] }))
        remember(cluster, transition, [...(unsaved ?? []), ...listed].slice(-maxUnsaved))
      },
    }
  }
  return { entryFor, states }
}
