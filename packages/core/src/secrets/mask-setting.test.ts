import { expect, it } from 'vitest'
import { maskSetting } from './mask-setting.ts'

it.each([
  ['log-server.rocksdb-disable-wal-fsync', 'true', 'true'],
  ['worker.snapshots.destination', 's3://bucket/prod', 's3://bucket/prod'],
  ['worker.invoker.additional-request-headers.x-tenant', 'hunter2', '***'],
  ['tracing-headers.x-honeycomb-team', 'hunter2', '***'],
  ['ingress.kafka-clusters[0].name', 'orders', 'orders'],
  ['ingress.kafka-clusters[0].security.protocol', 'SASL_SSL', 'SASL_SSL'],
  ['ingress.kafka-clusters[0].ssl.key.pem', 'hunter2', '***'],
])('shows %s = %s as %s', (name, value, shown) => {
  expect(maskSetting(name, value)).toBe(shown)
})

it('hides the password in an address', () => {
  expect(maskSetting('worker.invoker.http-proxy', 'http://ada:hunter2@proxy:3128')).not.toContain('hunter2')
})
