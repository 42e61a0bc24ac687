/**
 * The test kit for `node --test`. Its testers use `describe` and `it` of node:test.
 * @packageDocumentation
 */
import { describe, it } from 'node:test'
import type { Check, Plugin } from '@restate-preflight/core'
import type { CheckTable } from './check-table.ts'
import { testCheck } from './check-tester.ts'
import { type AsyncTestRunner, type PluginTestOptions, testPlugin } from './plugin-tester.ts'

export * from './index.ts'

const runner: AsyncTestRunner = {
  describe: (name, body) => void describe(name, body),
  it: (name, body) => void it(name, body),
}

/** Tests a check with a table of cases, which must cover its facts and messages. */
export const checkTester = (check: Check, table: CheckTable): void => testCheck(runner, check, table)

/** Validates a plugin as the command does, and tests that its checks handle unavailable facts and give stable results. */
export const pluginTester = (plugin: Plugin, options?: PluginTestOptions): void =>
  testPlugin(runner, plugin, options)
