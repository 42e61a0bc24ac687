/**
 * The test kit for vitest. Its testers use `describe` and `it` of vitest.
 * @packageDocumentation
 */
import type { Check, Plugin } from '@restate-preflight/core'
import { describe, it } from 'vitest'
import type { CheckTable } from './check-table.ts'
import { testCheck } from './check-tester.ts'
import { type PluginTestOptions, testPlugin } from './plugin-tester.ts'

export * from './index.ts'

/** Tests a check with a table of cases, which must cover its facts and messages. */
export const checkTester = (check: Check, table: CheckTable): void =>
  testCheck({ describe, it }, check, table)

/** Validates a plugin as the command does, and tests that its checks handle unavailable facts and give stable results. */
export const pluginTester = (plugin: Plugin, options?: PluginTestOptions): void =>
  testPlugin({ describe, it }, plugin, options)
