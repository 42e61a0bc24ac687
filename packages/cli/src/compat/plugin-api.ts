/**
 * What plugins get when they import `@restate-preflight/core`: the current API, whose functions also accept the earlier definitions.
 * They return these unchanged, and `adaptPlugin` translates them when the plugin is loaded.
 */
import * as core from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'

export * from '@restate-preflight/core'
export * from '@restate-preflight/core/model'

export const defineCheck = (definition: Parameters<typeof core.defineCheck>[0]): unknown =>
  'evaluate' in definition ? definition : core.defineCheck(definition)

export const defineFact = (...parts: Parameters<typeof core.defineFact>): unknown =>
  isRecord(parts[0]) ? parts[0] : core.defineFact(...parts)

export const defineCollector = (definition: unknown): unknown => definition

export const definePlugin = (...parts: Parameters<typeof core.definePlugin>): unknown => {
  const plugin: unknown = parts[0]
  return isRecord(plugin) ? { ...plugin, apiVersion: 1 } : core.definePlugin(...parts)
}

export const facts = {
  ...core.facts,
  cachedFingerprint: core.facts.fingerprint,
  earlierLook: core.facts.earlierSnapshot,
}
