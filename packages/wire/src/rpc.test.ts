import { describe, expect, it } from 'vitest'
import { rpcs } from './rpc.ts'

describe('rpcs', () => {
  it('has these reads and nothing else', () => {
    expect(Object.values(rpcs).map(({ path, effect }) => `${effect} ${path}`)).toEqual([
      'local-read /restate.node_ctl_svc.NodeCtlSvc/GetIdent',
      'local-read /restate.node_ctl_svc.NodeCtlSvc/GetMetadata',
      'linearizable-read /restate.metadata_proxy_svc.MetadataProxySvc/Get',
      'linearizable-read /restate.metadata_proxy_svc.MetadataProxySvc/GetVersion',
      'local-read /restate.metadata_server_svc.MetadataServerSvc/Status',
      'linearizable-read /restate.metadata_server_svc.MetadataServerSvc/Get',
      'linearizable-read /restate.metadata_server_svc.MetadataServerSvc/GetVersion',
      'local-read /restate.cluster_ctrl.ClusterCtrlSvc/GetClusterState',
      'linearizable-read /restate.cluster_ctrl.ClusterCtrlSvc/DescribeLog',
      // Only the texts in `queries`.
      'local-read /restate.cluster_ctrl.ClusterCtrlSvc/Query',
    ])
  })

  it('encodes a request and decodes a response', () => {
    expect([...rpcs.getMetadata.serialize({ kind: 4 })]).toEqual([0x10, 4])
    expect([...rpcs.proxyGet.serialize({ key: 'ab' })]).toEqual([0x0a, 2, 0x61, 0x62])
    const answer = rpcs.proxyGet.deserialize(Uint8Array.of(0x0a, 7, 0x0a, 2, 0x08, 5, 0x12, 1, 9))
    expect(answer.value?.version?.value).toBe(5)
    expect([...(answer.value?.bytes ?? [])]).toEqual([9])
    expect(rpcs.proxyGet.deserialize(new Uint8Array()).value).toBeUndefined()
  })

  it('decodes a request and encodes a response', () => {
    const request = rpcs.metadataServerGet.serialize({ key: 'ab', clusterFingerprint: 7n })
    expect(rpcs.metadataServerGet.deserializeRequest(request)).toMatchObject({
      key: 'ab',
      clusterFingerprint: 7n,
    })
    const response = rpcs.proxyGetVersion.serializeResponse({ version: { value: 5 } })
    expect(rpcs.proxyGetVersion.deserialize(response).version).toMatchObject({ value: 5 })
    expect(() => rpcs.proxyGet.deserializeRequest(Uint8Array.of(0xff))).toThrow()
  })
})

it('refuses a response whose fields do not fit in memory, but not one with a large field', () => {
  const { serializeResponse, deserialize } = rpcs.query
  const fits = (bytes: number) => bytes < 10_000
  const warnings = Array.from({ length: 100 }, () => ({ nodeId: '', message: '' }))
  const encoded = new Uint8Array(1_000)
  expect(deserialize(serializeResponse({ encoded, warnings: [] }), fits).encoded).toEqual(encoded)
  expect(() => deserialize(serializeResponse({ encoded, warnings }), fits)).toThrow(
    'too large for the memory',
  )
})
