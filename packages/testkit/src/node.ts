/**
 * The test kit for `node --test`. Its testers use `describe` and `it` of node:test.
 * @packageDocumentation
 */
import { describe, it } from 'node:test'
import type { Check, Plugin } from '@restate-preflight/core'
import {
  testCheck,
  testPlugin,
  type AsyncTestRunner,
  type CheckTable,
  type PluginTestOptions,
} from './index.ts'

export * from './index.ts'

const runner: AsyncTestRunner = {
  describe: (name, body) => void describe(name, body),
  it: (name, body) => void it(name, body),
}

/** `testCheck` for node:test. */
export const checkTester = (check: Check, table: CheckTable): void => testCheck(runner, check, table)

/** `testPlugin` for node:test. */
export const pluginTester = (plugin: Plugin, options?: PluginTestOptions): void =>
  testPlugin(runner, plugin, options)
