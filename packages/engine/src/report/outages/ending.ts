import { thresholds } from '@restate-preflight/core/host'
import type { ServicesReport } from '../overview/services.ts'
import type { OutageReport } from './outage-report.ts'

/**
 * Why a report no longer has the outage of a handler.
 * - `recovered`: its calls do better.
 * - `became-usual`: they do not, but are now the baseline, for example because Restate no longer retains better calls.
 * - `not-seen`: no recent call shows how the handler does.
 */
export const howOutageEnded = (
  { service, handler, level }: Pick<OutageReport, 'service' | 'handler' | 'level'>,
  { cluster }: { readonly cluster: { readonly services?: Pick<ServicesReport, 'traffic'> | undefined } },
): 'recovered' | 'became-usual' | 'not-seen' => {
  const { handlers = [], handlerCount = 0 } = cluster.services?.traffic ?? {}
  const now = handlers.find((one) => one.service === service && one.handler === handler)
  // A long list leaves out the handlers that do best.
  if (now === undefined)
    return handlerCount > handlers.length && handlers.at(-1)?.state === 'fine' ? 'recovered' : 'not-seen'
  // Without a retention, calls that succeed leave no trace.
  if (!now.isRetained) return now.failed === 0 ? 'recovered' : 'not-seen'
  if (now.reasoning === undefined || now.reasoning.rule === 'not-seen' || now.calls === 0) return 'not-seen'
  if (level === undefined) return 'recovered'
  const { ongoing = {}, baseline } = now.reasoning
  const { result, share, slowMs = Infinity } = level
  const isAsBad = (value: number, then: number): boolean => thresholds.minOddsRatio * value >= then
  const isSlownessUsual = (baseline.lateMs ?? Infinity) > slowMs && isAsBad(now.p90Ms ?? 0, slowMs)
  return isSlownessUsual || isAsBad(ongoing[result] ?? 0, share) ? 'became-usual' : 'recovered'
}
