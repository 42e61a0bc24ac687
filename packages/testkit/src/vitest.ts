/**
 * The test kit for vitest. Its testers use `describe` and `it` of vitest.
 * @packageDocumentation
 */
import type { Check, Plugin } from '@restate-preflight/core'
import { describe, it } from 'vitest'
import { testCheck, testPlugin, type CheckTable, type PluginTestOptions } from './index.ts'

export * from './index.ts'

/** `testCheck` for vitest. */
export const checkTester = (check: Check, table: CheckTable): void =>
  testCheck({ describe, it }, check, table)

/** `testPlugin` for vitest. */
export const pluginTester = (plugin: Plugin, options?: PluginTestOptions): void =>
  testPlugin({ describe, it }, plugin, options)
