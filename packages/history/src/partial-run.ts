import { isCustomCheck } from '@restate-preflight/core/host'
import { leftOutTexts, type Report } from '@restate-preflight/engine'

/** Whether a run has only selected some of the built-in checks. Its grade then says nothing about the cluster. */
export const isPartialRun = ({ checks }: Report): boolean =>
  checks.some(({ id, reason }) => reason === leftOutTexts['not-selected'] && !isCustomCheck(id))
