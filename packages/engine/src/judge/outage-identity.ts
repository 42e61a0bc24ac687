import type { Outage } from '@restate-preflight/core'

/** What distinguishes an outage from the others of its snapshot, whatever its wording is. */
export const outageIdentity = (outage: Outage): string => {
  const { kind, because, nodes, partitions } = outage
  if (outage.kind === 'handler') return JSON.stringify([kind, because, outage.service, outage.handler])
  const status = outage.because === 'refused' ? outage.status : null
  return JSON.stringify([kind, because, nodes, partitions, status])
}
