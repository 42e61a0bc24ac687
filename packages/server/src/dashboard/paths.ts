export const clusterPath = (name: string): string => `/clusters/${encodeURIComponent(name)}`

/** The report of a recorded run. */
export const runPath = (cluster: string, run: string): string =>
  `${clusterPath(cluster)}/runs/${encodeURIComponent(run)}`

/** The documentation of a check. */
export const checkPath = (id: string): string => `/checks/${id.split('/').map(encodeURIComponent).join('/')}`
