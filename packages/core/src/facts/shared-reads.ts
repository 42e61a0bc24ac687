/**
 * The requests from which the built-in facts are read.
 * @packageDocumentation
 */

import { read, sized } from './fact-origin.ts'

export const getIdent = 'NodeCtlSvc.GetIdent'
export const getMetadata = 'NodeCtlSvc.GetMetadata'
export const proxyGet = 'MetadataProxySvc.Get'
export const query = 'ClusterCtrlSvc.Query'

export const nodesBytes = sized(150, 330)
export const tableBytes = sized(150, 0, 70)
export const logsBytes = sized(250, 0, 330)

/** The requests that several facts share. */
export const reads = {
  ident: read('node', 1, sized(260), getIdent),
  linearizable: read('node', 1, nodesBytes, proxyGet),
  view: read('node', 1, sized(0, 30, 180), 'ClusterCtrlSvc.GetClusterState'),
  metrics: read('node', 1, sized(165_000, 0, 3_600), 'GET /metrics'),
  table: read('run', 1, tableBytes, proxyGet),
  logs: read('run', 1, logsBytes, proxyGet),
  epochs: read('partition', 1, sized(330), proxyGet),
}
