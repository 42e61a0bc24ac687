import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { skippedFor, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { expect, it } from 'vitest'
import { runInOwnNetwork } from '../../src/own-network.ts'
import { binary } from '../../src/preflight.ts'
import { results } from './results-table.ts'

// `release-files` compares this column with those of the releases.
it.skipIf(skippedFor(whyNoOwnNetwork()))(
  "each command line of results.yaml has today's exit code",
  async () => {
    const program = join(realpathSync(binary()), '../../dist/program.cjs')
    const { stdout } = await runInOwnNetwork(new URL('./run-results.ts', import.meta.url), [program])
    expect(stdout.match(/(?<=^=> ).*/gmu)).toEqual(
      results.map(({ today, cluster, run }) => `${today} ${cluster}: ${run}`),
    )
  },
)
