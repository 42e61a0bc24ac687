import * as fc from 'fast-check'
import { maskData } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import { describe, expect, it } from 'vitest'
import { stored, type Plain } from '../../test/stored.ts'
import { decodeMetadataValue } from './decode-metadata-value.ts'

/** A text that does not occur in a registry by chance. */
const secret = fc.string({ unit: fc.constantFrom(...'abcXYZ0189'), minLength: 16, maxLength: 40 })

/** A registry with a secret in every place where it can be recognized by its location, name or format. */
const registry = (name: string, planted: string, path: string): Plain => {
  const settings = {
    documentation: `use Authorization: Bearer ${planted}`,
    metadata: { team: 'payments', [name]: planted, url: `https://bob:${planted}@host/x?${path}=${planted}` },
  }
  return {
    version: 7,
    deployments_v2: [
      {
        id: 'dp_1',
        ty: {
          Http: {
            address: `https://user:${planted}@host:9080/path?${path}=${planted}`,
            protocol_type: 'BidiStream',
            http_version: 'HTTP/2.0',
            auth: { GoogleIdToken: { audience: planted } },
          },
        },
        delivery_options: { additional_headers: { [path]: planted, [name]: planted } },
        supported_protocol_versions: { start: 5, end: 6 },
        sdk_version: 'sdk/1',
        created_at: 1_795_425_102_119,
        ...settings,
        limits: { invocations: 18446744073709551615n },
        services: [
          {
            name: 'Greeter',
            ty: 'VirtualObject',
            revision: 3,
            public: true,
            ...settings,
            handlers: [
              { name: 'greet', target_ty: { VirtualObject: 'Exclusive' }, input_rules: {}, ...settings },
            ],
          },
        ],
      },
    ],
    subscriptions: [
      [
        'sub_1',
        {
          id: 'sub_1',
          source: { Kafka: { cluster: 'c', topic: 't' } },
          sink: {
            Invocation: { event_invocation_target_template: { Service: { name: 'S', handler: 'h' } } },
          },
          metadata: { [path]: planted, 'group.id': 'g' },
        },
      ],
    ],
    kafka_clusters: [
      {
        name: 'c',
        properties: { 'bootstrap.servers': 'b:9092', [path]: planted, 'sasl.username': planted },
        created_at: 1,
      },
    ],
    identity_keys: [planted, `publickeyv1_${planted}`],
    future: [
      [name, planted],
      { name, value: planted },
      `{"${name}": "${planted}"}`,
      JSON.stringify({ nested: `{"${name}": "${planted}", '${name}': '${planted}'}` }),
      `x; ${name}=${planted}`,
      `-----BEGIN PRIVATE KEY-----\n${planted}\n-----END PRIVATE KEY-----`,
    ],
  }
}

const tellingName = fc.constantFrom(
  ...['authorization', 'Authorization', 'secret', 'client_secret', 'token', 'accessToken', 'PASSWORD'],
  ...[
    'db-password',
    'api_key',
    'apiKey',
    'x-api-key',
    'credentials',
    'aws_credential',
    'private key',
    'passphrase',
  ],
)

/** A name that does not suggest a credential, so only the location matters. */
const plainName = fc.string({ unit: fc.constantFrom(...'ghijklm'), minLength: 1, maxLength: 8 })

describe('secrets of the schema registry', () => {
  it('never survive decoding', async () => {
    await fc.assert(
      fc.property(tellingName, secret, plainName, (name, planted, path) => {
        const bytes = stored(registry(name, planted, path))
        for (const key of ['schema_registry', 'a_key_of_others']) {
          const decoded = decodeMetadataValue(key, bytes)
          expect(decoded.body.ok).toBe(true)
          expect(JSON.stringify(decoded)).not.toContain(planted)
        }
      }),
      { numRuns: 300 },
    )
  })

  it('never survive with a suspicious name or among headers, whatever they contain', async () => {
    const anything = fc.oneof(
      fc.string({ unit: 'binary', minLength: 12 }),
      fc.string({ unit: 'grapheme', minLength: 12 }),
    )
    await fc.assert(
      fc.property(tellingName, anything, plainName, (name, odd, path) => {
        const planted = `<${odd}>`
        const member = { [name]: { [path]: [planted, { [path]: planted }] } }
        const json = maskData({
          deployments_v2: [
            { delivery_options: { additional_headers: { [path]: planted } }, metadata: member },
          ],
          kafka_clusters: [{ properties: { [path]: planted } }],
          subscriptions: [['sub', { metadata: { [path]: [planted] } }]],
          future: [[name, planted], { key: name, value: planted }],
        })
        const leaves: unknown[] = []
        JSON.stringify(json, (_key, value: unknown) => {
          if (typeof value === 'string') leaves.push(value)
          return value
        })
        expect(leaves.filter((leaf) => String(leaf).includes(planted))).toEqual([])
        expect(leaves.filter((leaf) => leaf === '***')).toHaveLength(7)
      }),
    )
  })

  it('never survive the redaction of JSON', async () => {
    await fc.assert(
      fc.property(tellingName, secret, plainName, (name, planted, path) => {
        const json = JSON.parse(
          JSON.stringify(registry(name, planted, path), (_key, value: unknown) =>
            typeof value === 'bigint' ? String(value) : value,
          ),
        ) as Json
        expect(JSON.stringify(maskData(json))).not.toContain(planted)
      }),
      { numRuns: 300 },
    )
  })

  it('are replaced without other changes, and redacting again changes nothing', () => {
    const { body } = decodeMetadataValue('schema_registry', stored(registry('token', 'Planted12345678', 'q')))
    if (!body.ok) throw new Error(body.failure.reason)
    expect(maskData(body.json)).toEqual(body.json)
    const settings = {
      documentation: 'use Authorization: ***',
      metadata: { team: 'payments', token: '***', url: 'https://***@host/x?q=***' },
    }
    expect(body.json).toMatchObject({
      deployments_v2: [
        {
          id: 'dp_1',
          ty: {
            Http: {
              address: 'https://***@host:9080/path?q=***',
              protocol_type: 'BidiStream',
              http_version: 'HTTP/2.0',
              auth: { GoogleIdToken: { audience: '***' } },
            },
          },
          delivery_options: { additional_headers: { q: '***', token: '***' } },
          sdk_version: 'sdk/1',
          ...settings,
          services: [{ name: 'Greeter', ...settings, handlers: [{ name: 'greet', ...settings }] }],
        },
      ],
      subscriptions: [['sub_1', { id: 'sub_1', metadata: { q: '***', 'group.id': 'g' } }]],
      kafka_clusters: [
        { name: 'c', properties: { 'bootstrap.servers': 'b:9092', q: '***', 'sasl.username': '***' } },
      ],
    })
  })

  it('are kept on request', () => {
    const { body } = decodeMetadataValue(
      'schema_registry',
      stored(registry('token', 'Planted12345678', 'q')),
      {
        secrets: 'keep',
      },
    )
    expect(JSON.stringify(body)).toContain('Planted12345678')
  })

  it('do not include similar words in other keys', () => {
    const nodes = { version: 1, cluster_name: 'c', nodes: [], name_lookup: { 'token-service': 1 } }
    expect(decodeMetadataValue('nodes_config', stored(nodes)).body).toEqual({ ok: true, json: nodes })
  })
})
