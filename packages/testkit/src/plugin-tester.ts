import assert from 'node:assert/strict'
import { type Plugin, PreflightError } from '@restate-preflight/core'
import {
  acceptPlugin,
  collectorsOf,
  readPage,
  refuseDuplicateChecks,
  resolveOptions,
} from '@restate-preflight/core/host'
import { validRange } from 'semver'
import { built, type Input } from './check-table.ts'
import type { TestRunner } from './check-tester.ts'
import { faults } from './faults.ts'
import { describeMissingPage, docs } from './pages.ts'
import { sampleClusters } from './sample-clusters.ts'
import { stability } from './stability.ts'

/** Options for testing a plugin. */
export interface PluginTestOptions {
  /** Snapshots or builders in addition to the built-in sample clusters, for example `recorded` snapshots. */
  readonly snapshots?: readonly Input[]
}

/**
 * Validates a plugin as the command does, and tests all its checks: they must handle unavailable facts, give stable results, and have
 * complete documentation, if the plugin has any.
 */
export const testPlugin = (
  { describe, it }: AsyncTestRunner,
  plugin: Plugin,
  { snapshots = [] }: PluginTestOptions = {},
): void => {
  const refusal = findRefusal(plugin)
  describe('the plugin', () => {
    it('can be loaded', () => {
      if (refusal !== null) assert.fail(refusal)
    })
  })
  if (refusal !== null) return
  const clusters = [...sampleClusters(), ...snapshots.map(built)]
  for (const check of plugin.checks) {
    describe(check.id, () => {
      it('reports unavailable facts as unknown', () => {
        assert.deepEqual(faults(check, clusters), [])
      })
      it('does not depend on order, generations or time', () => {
        assert.deepEqual(stability(check, clusters), [])
      })
      // Plugins without pages are usually for a single team.
      if (plugin.page === undefined) return
      it('has a complete documentation page', async () => {
        const { text, missingFile } = await readPage(plugin, check.id)
        if (missingFile !== undefined) assert.fail(describeMissingPage(check, missingFile))
        assert.deepEqual(docs(check, text), [])
      })
    })
  }
}

/** Why the command would refuse the plugin with any configuration; null if it would not. */
const findRefusal = (plugin: Plugin): string | null => {
  try {
    acceptPlugin(plugin, 'the plugin', (range) => validRange(range) !== null)
    refuseDuplicateChecks([plugin])
    for (const { options } of [...plugin.checks, ...collectorsOf(plugin.checks)]) resolveOptions(options, {})
    return null
  } catch (error) {
    if (!PreflightError.is(error)) throw error
    return `${error.message} (${error.code})`
  }
}

/** `describe` and `it` of a test runner that awaits the result of a test. */
export interface AsyncTestRunner extends TestRunner {
  /** A test. It fails if its body throws an error or rejects. */
  it(name: string, body: () => void | Promise<void>): void
}
