// @module-tag one-node
import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { skippedFor, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { expect, it } from 'vitest'
import { runInOwnNetwork } from '../../src/own-network.ts'
import { binary } from '../../src/preflight.ts'
import { results } from './results-table.ts'

// Skipped only without a network namespace, which is printed.
it.skipIf(skippedFor(whyNoOwnNetwork()))('each command line of results.yaml has its exit code', async () => {
  const program = join(realpathSync(binary()), '../../dist/program.cjs')
  const { stdout } = await runInOwnNetwork(new URL('./run-results.ts', import.meta.url), [program])
  expect(stdout.match(/(?<=^=> ).*/gmu)).toEqual(
    results.map(({ exitCode, cluster, run }) => `${exitCode} ${cluster}: ${run}`),
  )
})
