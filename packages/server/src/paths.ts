export const clusterPath = (name: string): string => `/clusters/${encodeURIComponent(name)}`

export const storePath = (cluster: string): string => `${clusterPath(cluster)}/metadata`

export const servicePath = (cluster: string, service: string): string =>
  `${clusterPath(cluster)}/services/${encodeURIComponent(service.toWellFormed())}`

/** The report of a recorded run. */
export const runPath = (cluster: string, run: string): string =>
  `${clusterPath(cluster)}/runs/${encodeURIComponent(run)}`

/** The documentation of a check. */
export const checkPath = (id: string): string => `/checks/${id.split('/').map(encodeURIComponent).join('/')}`
