import { readFileSync } from 'node:fs'
import { beforeEach, expect, it } from 'vitest'
import { enterWorkspace, readJson, run, startCluster } from './workspace.ts'

beforeEach(enterWorkspace)

it('writes a value in each of the formats', async () => {
  const { addresses } = await startCluster({ nodes: 1 })
  const outputs = '-o pretty -o raw=value.bin -o restatectl=value.json'
  const { exitCode, stdout } = await run(`metadata get partition_table -s ${addresses.join()} ${outputs}`)
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^partition_table/)])
  expect(readJson('value.json')).toMatchObject({ num_partitions: 4 })
  // The first byte names the codec, FlexBuffers.
  expect(readFileSync('value.bin')[0]).toBe(2)
})
