export const clusterPath = (name: string): string => `/clusters/${encodeURIComponent(name)}`

export const storePath = (cluster: string): string => `${clusterPath(cluster)}/metadata`

export const servicePath = (cluster: string, service: string): string =>
  `${clusterPath(cluster)}/services/${encodeURIComponent(service.toWellFormed())}`

/** The report of a recorded run. */
export const runPath = (cluster: string, run: string): string =>
  `${clusterPath(cluster)}/runs/${encodeURIComponent(run)}`

export const incidentPath = (incident: string): string => `/incidents/${encodeURIComponent(incident)}`

/** The runbook of a check. It leads back to the cluster, and begins with the advice for the message. */
export const runbookPath = (
  cluster: string,
  { check, message }: { readonly check: string; readonly message?: string },
): string => {
  const query = new URLSearchParams({ cluster, ...(message !== undefined && { message }) })
  return `/checks/${check.split('/').map(encodeURIComponent).join('/')}?${query.toString()}`
}
