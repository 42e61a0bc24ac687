import { expect, it } from 'vitest'
import { partitionKeyOf, partitionOf } from './partitions.ts'

/** Recorded from the table `state` of a server with version 1.8.1. */
it.each([
  ['key-000000', 6560603135096869505n, 2],
  ['key-000002', 17578603741238407126n, 7],
  ['key-000004', 1710027039161607115n, 0],
  ['key-000009', 8505440241610783788n, 3],
])('finds the partition of %s as Restate does', (key, partitionKey, partition) => {
  expect(partitionKeyOf(key)).toBe(partitionKey)
  expect(partitionOf(key, 8)).toBe(partition)
})
