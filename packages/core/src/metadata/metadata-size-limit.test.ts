import { expect, it } from 'vitest'
import type { NodeSettings } from '../model/index.ts'
import { findValueLimit } from './metadata-size-limit.ts'

const mebibyte = 2 ** 20
const onEtcd = (limit: string): ReadonlyMap<string, NodeSettings> =>
  new Map([['N1', { 'metadata-client.type': 'etcd', 'metadata-client.message-size-limit': limit }]])

it.for([
  ['the stated limit of etcd, if nodes report no settings', new Map(), 0, 2 * mebibyte, 2],
  ["Restate's limit, if it is below that of etcd", onEtcd('1 MiB'), 0, undefined, 1],
  ['what Restate can read from an etcd that exceeds its default', onEtcd('32 MiB'), 2, undefined, 4],
] as const)('takes %s', ([, settings, storedMiB, statedBytes, expectedMiB]) => {
  const stored = new Map([['schema_registry', { bytes: storedMiB * mebibyte }]])
  expect(findValueLimit(settings, stored, statedBytes)?.bytes).toBe(expectedMiB * mebibyte)
})
