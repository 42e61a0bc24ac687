/**
 * The requests from which the built-in facts are read.
 * @packageDocumentation
 */

import { estimateBytes, type SharedRequest } from './fact-origin.ts'

export const getIdent = 'NodeCtlSvc.GetIdent'
export const getMetadata = 'NodeCtlSvc.GetMetadata'
export const proxyGet = 'MetadataProxySvc.Get'
export const query = 'ClusterCtrlSvc.Query'

export const nodesBytes = estimateBytes(150, { perNode: 330 })
export const tableBytes = estimateBytes(150, { perPartition: 70 })
export const logsBytes = estimateBytes(250, { perPartition: 330 })

/** Facts that list the same entry share its requests. */
export const reads = {
  ident: { per: 'node', rpcs: 1, bytes: estimateBytes(260), calls: [getIdent] },
  linearizable: { per: 'node', rpcs: 1, bytes: nodesBytes, calls: [proxyGet] },
  view: {
    per: 'node',
    rpcs: 1,
    bytes: estimateBytes(0, { perNode: 30, perPartition: 180 }),
    calls: ['ClusterCtrlSvc.GetClusterState'],
  },
  metrics: {
    per: 'node',
    rpcs: 1,
    bytes: estimateBytes(165_000, { perPartition: 3_600 }),
    calls: ['GET /metrics'],
  },
  table: { per: 'run', rpcs: 1, bytes: tableBytes, calls: [proxyGet] },
  logs: { per: 'run', rpcs: 1, bytes: logsBytes, calls: [proxyGet] },
  epochs: { per: 'partition', rpcs: 1, bytes: estimateBytes(330), calls: [proxyGet] },
  metadataServerStatus: {
    per: 'node',
    rpcs: 1,
    bytes: estimateBytes(80, { perNode: 12 }),
    calls: ['MetadataServerSvc.Status'],
  },
  storeHealth: {
    per: 'run',
    rpcs: 4,
    bytes: estimateBytes(300, { perNode: 2_600 }),
    calls: [query, 'GET /health'],
    isRare: true,
  },
  partitionProbes: {
    per: 'ingress and partition',
    rpcs: 1,
    bytes: estimateBytes(80),
    calls: ['GET /restate/invocation/ID/output'],
  },
  logDescription: {
    per: 'run',
    rpcs: 1,
    bytes: estimateBytes(300, { perPartition: 30 }),
    calls: [query, 'ClusterCtrlSvc.DescribeLog'],
  },
} satisfies Record<string, SharedRequest>
