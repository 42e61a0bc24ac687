import type { ErrorCode } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { metadataServiceOf } from './metadata-service.ts'

it.each<[string, ErrorCode, readonly string[]]>([
  ['refuses connections', 'RP2101', ['N3']],
  ['only this machine cannot reach', 'RP6006', []],
])('decides whether a member is missing that %s', (_, code, missing) => {
  expect(metadataServiceOf(clusterBuilder().down('N3', code).build())?.missing).toEqual(missing)
})
