import { describe, expect, it } from 'vitest'
import { classifyCall, type CallFailure } from './classify.ts'
import { classifyConnection, type Obstacle, type ConnectionStage } from './connection.ts'

const asked = 'http://10.0.0.1:5122'
const failure = (status: number, details: string, more: Partial<CallFailure> = {}): CallFailure => ({
  url: asked,
  method: 'MetadataProxySvc/Get',
  status,
  details,
  leader: null,
  contentType: 'application/grpc',
  waitedMs: 13_000,
  ...more,
})

/** Texts of real servers. Version 1.6.2 uses INTERNAL (13), version 1.7 uses UNAVAILABLE (14). */
const notProvisioned =
  'other error: [retryable] [http://10.0.0.2:5122/] The service is currently unavailable: Metadata store has not been provisioned yet'

describe('classifyCall', () => {
  it.each([
    [14, notProvisioned, 'RP4001', asked],
    [13, notProvisioned, 'RP4001', asked],
    [14, 'not leader', 'RP4003', asked],
    [14, 'lost leadership', 'RP4006', asked],
    [
      14,
      'Cannot serve read-only queries yet because the latest commit index has not been reached',
      'RP4005',
      asked,
    ],
    [14, 'Not being part of the metadata store cluster.', 'RP4007', asked],
    [14, 'metadata server is shut down', 'RP4008', asked],
    [
      7,
      'rejecting request because it seems to target a different cluster: cluster fingerprint mismatch',
      'RP4009',
      asked,
    ],
    [13, 'No known metadata server', 'RP4010', asked],
    [14, 'svc is not ready yet', 'RP4004', asked],
    [
      14,
      'other error: [retryable] [http://10.0.0.3:5122/] tcp connect error',
      'RP4011',
      'http://10.0.0.3:5122',
    ],
    [
      13,
      'other error: [retryable] [http://10.0.0.3:5122/] tcp connect error',
      'RP4011',
      'http://10.0.0.3:5122',
    ],
    [14, '[http://10.0.0.3:5122/] http2 error', 'RP4012', 'http://10.0.0.3:5122'],
    [14, '[http://10.0.0.3:5122/] something new', 'RP4099', asked],
    [13, 'something new', 'RP4099', asked],
    [4, 'Deadline exceeded after 13.001s,remote_addr=10.0.0.1:5122', 'RP3001', asked],
    [8, 'Received message larger than max (40000000 vs 33554432)', 'RP3003', asked],
    [8, 'rate limited', 'RP3005', asked],
    [7, 'no', 'RP3004', asked],
    [77, 'a code of the future', 'RP3099', asked],
  ])('classifies status %i "%s" as %s for %s', (status, details, code, target) => {
    expect(classifyCall(failure(status, details))).toMatchObject({ code, target })
  })

  it.each([
    [14, 'Connection dropped', null, 'RP2104'],
    [1, 'Call cancelled', null, 'RP2104'],
    [13, 'Received RST_STREAM with code 2 (Internal server error)', null, 'RP2302'],
    [4, 'no answer before the deadline', null, 'RP3001'],
    [11, 'the reply exceeds the size limit', 'application/grpc', 'RP3003'],
    [12, 'Received HTTP status code 404', 'text/plain', 'RP2303'],
    [14, 'Received HTTP status code 503', 'no content type', 'RP2303'],
    [8, 'Received message larger than max (1752460652 vs 33554432)', 'text/html', 'RP2303'],
  ])('classifies status %i "%s" in a response of type %s as %s', (status, details, contentType, code) => {
    const method = 'NodeCtlSvc/GetIdent'
    expect(classifyCall(failure(status, details, { contentType, method })).code).toBe(code)
  })

  it.each([
    ['Received HTTP status code 404', 'no content type', 'answers with HTTP 404 instead of gRPC'],
    ['Received HTTP status code 502', 'text/html', 'answers with HTTP 502 (text/html) instead of gRPC'],
    ['Received message larger than max (9 vs 8)', 'text/html', 'answers with text/html instead of gRPC'],
    ['Received message larger than max (9 vs 8)', 'no content type', 'does not answer with gRPC'],
  ])('describes "%s" in a response of type %s', (details, contentType, message) => {
    const method = 'NodeCtlSvc/GetIdent'
    expect(classifyCall(failure(12, details, { contentType, method })).message).toBe(`${asked} ${message}`)
  })

  it.each(['http://[fd00::2]:5122', 'unix:/restate-data/n2/fabric.sock'])('names the peer %s', (peer) => {
    const details = `other error: [retryable] [${peer}] The service is currently unavailable: lost leadership`
    expect(classifyCall(failure(14, details))).toMatchObject({ code: 'RP4006', target: peer })
  })

  it('keeps all layers, and the peer that caused the error', () => {
    const details = 'other error: [retryable] [http://10.0.0.3:5122/] tcp connect error'
    expect(classifyCall(failure(14, details))).toEqual({
      code: 'RP4011',
      target: 'http://10.0.0.3:5122',
      message: `${asked} cannot reach http://10.0.0.3:5122`,
      layers: [asked, 'MetadataProxySvc/Get', 'gRPC UNAVAILABLE', details],
      grpcStatus: 'UNAVAILABLE',
      peer: 'http://10.0.0.3:5122',
    })
  })

  it('uses the leader that a member names in the trailer', () => {
    const leader = '{"node_id":3,"address":"http://10.0.0.3:5122/"}'
    expect(classifyCall(failure(14, 'not leader', { leader }))).toMatchObject({
      code: 'RP4002',
      message: `${asked} is not the metadata leader; the leader is N3 at http://10.0.0.3:5122`,
    })
    expect(classifyCall(failure(14, 'not leader', { leader: '?' }))).toMatchObject({
      code: 'RP4002',
      message: `${asked} is not the metadata leader; the leader is another`,
    })
  })

  it('classifies a method that only other versions have as not available', () => {
    expect(classifyCall(failure(12, '', { method: 'NodeCtlSvc/NewMethod' })).code).toBe('RP3002')
  })

  it.each(['NodeCtlSvc/GetIdent', 'MetadataProxySvc/Get'])(
    'classifies a gRPC port without %s as another port, such as the ingress since 1.8',
    (method) => {
      expect(classifyCall(failure(12, '', { method })).code).toBe('RP2303')
    },
  )
})

describe('classifyConnection', () => {
  const error = (code: string): Obstacle => ({ kind: 'error', code, text: code })
  it.each<[ConnectionStage, Obstacle, string]>([
    ['dns', error('ENOTFOUND'), 'RP2001'],
    ['dns', error('EAI_AGAIN'), 'RP2002'],
    ['dns', { kind: 'silence', waitedMs: 3000 }, 'RP2002'],
    ['tcp', error('ECONNREFUSED'), 'RP2101'],
    ['tcp', error('EHOSTUNREACH'), 'RP2102'],
    ['tcp', error('ETIMEDOUT'), 'RP2103'],
    ['tcp', { kind: 'silence', waitedMs: 3000 }, 'RP2103'],
    ['tls', { kind: 'silence', waitedMs: 3000 }, 'RP3001'],
    ['tls', error('DEPTH_ZERO_SELF_SIGNED_CERT'), 'RP2202'],
    ['tls', error('ERR_TLS_CERT_ALTNAME_INVALID'), 'RP2203'],
    ['tls', error('CERT_NOT_YET_VALID'), 'RP2204'],
    ['tls', error('ERR_SSL_TLSV1_ALERT_UNKNOWN_CA'), 'RP2205'],
    ['tls', { kind: 'closed' }, 'RP2104'],
    ['http2', { kind: 'silence', waitedMs: 3000 }, 'RP3001'],
    ['http2', { kind: 'answered-as', protocol: 'http1' }, 'RP2301'],
    ['http2', { kind: 'none' }, 'RP2302'],
  ])('classifies a failure at %s (%j) as %s', (stage, obstacle, code) => {
    expect(classifyConnection(asked, { stage, passed: [], obstacle })).toMatchObject({ code, target: asked })
  })
})
