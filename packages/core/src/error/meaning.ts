import { toAction, type Action } from '../steps/action.ts'
import { mayBeOperated, openThePorts } from './operator.ts'
import type { ClusterState, NodeState } from '../model/state.ts'
import { errorCatalogue, errorCodes, isErrorCode, type ErrorCode } from './catalogue.ts'
import type { ErrorRecord } from '../model/error-record.ts'
import { lifecycleMeanings } from './lifecycle-meanings.ts'

/** The state of the cluster when an error occurs, and the state of the node that the error is about, if known. */
export interface StatesAtError {
  readonly cluster: ClusterState
  readonly node?: NodeState | undefined
  /** Whether every node of the cluster answers. */
  readonly allAnswer?: boolean
}

/** What an error means and what to do about it. */
export interface ErrorMeaning {
  readonly meaning: string
  readonly actions: readonly Action[]
}

/** What a code means in a situation: the first row of the table that applies, or the text of the catalogue. */
export const meaningOf = (code: ErrorCode, situation?: StatesAtError): ErrorMeaning => {
  const row = lifecycleMeanings[code]?.find(
    ({ clusters, nodes, allAnswer }) =>
      situation !== undefined &&
      (allAnswer === undefined || situation.allAnswer === true) &&
      (clusters === undefined || clusters.includes(situation.cluster)) &&
      (nodes === undefined || (situation.node !== undefined && nodes.includes(situation.node))),
  )
  const { meaning, fix } = row ?? errorCatalogue[code]
  return { meaning, actions: fix.map(toAction) }
}

/** How to fix an error, in steps: its own, or those of its code in the situation. */
export const actionsFor = (
  { code, actions, target }: ErrorRecord,
  situation?: StatesAtError,
): readonly Action[] =>
  actions ?? [
    ...(code === errorCodes.connectionTimedOut && mayBeOperated(target ?? '')
      ? [{ text: openThePorts }]
      : []),
    ...(isErrorCode(code) ? meaningOf(code, situation).actions : []),
  ]

/** A short name of an error: `connection refused (RP2101)`. */
export const errorName = ({ code, message }: ErrorRecord): string =>
  isErrorCode(code) ? `${errorCatalogue[code].title} (${code})` : message
