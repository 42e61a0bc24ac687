import { pluginOf } from './check.ts'

/** The plugins that come with the command: their namespaces, by the names that configurations use. */
export const builtinNamespaces = {
  '@restate-preflight/plugin-provisioning': 'provisioning',
  '@restate-preflight/plugin-health': 'health',
  '@restate-preflight/plugin-consistency': 'consistency',
  '@restate-preflight/plugin-services': 'services',
} as const

/** Whether an entry of `plugins`, or the name of a loaded plugin, is that of a built-in one. */
export const isBuiltin = (name: unknown): boolean =>
  typeof name === 'string' && Object.hasOwn(builtinNamespaces, name)

/** Whether a check belongs to none of the built-in plugins. */
export const isCustomCheck = (id: string): boolean =>
  !Object.values<string>(builtinNamespaces).includes(pluginOf(id))
