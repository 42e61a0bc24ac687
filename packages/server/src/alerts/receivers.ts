import type { Webhook } from '@restate-preflight/config'
import type { Severity } from '@restate-preflight/core'
import { compareSeverity } from '@restate-preflight/core/host'
import { stableId } from './state.ts'

/** A webhook with the names under which it is stored and shown. Its URL often contains a secret. */
export interface Receiver extends Webhook {
  readonly id: string
  /** The host of its URL. */
  readonly host: string
  /** Where messages are sent. */
  readonly target: URL
}

export const createReceivers = (webhooks: readonly Webhook[]): readonly Receiver[] =>
  webhooks.map((webhook) => {
    const target = new URL(webhook.url)
    if (webhook.format === 'alertmanager')
      target.pathname = target.pathname.replace(/(\/api\/v2\/alerts)?\/?$/u, '/api/v2/alerts')
    // The same URL can be listed several times, for example with another token for each cluster.
    const position = webhooks.filter(({ url }) => url === webhook.url).indexOf(webhook)
    const id = position === 0 ? stableId(webhook.url) : stableId(webhook.url, String(position))
    return { ...webhook, id, host: target.host, target }
  })

/** Whether a receiver gets the alerts of an incident with this highest severity. */
export const wants = (
  { clusters, minSeverity }: Pick<Receiver, 'clusters' | 'minSeverity'>,
  cluster: string,
  peak: Severity,
): boolean => (clusters?.includes(cluster) ?? true) && compareSeverity(peak, minSeverity) >= 0
