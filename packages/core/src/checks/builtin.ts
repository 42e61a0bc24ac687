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

/**
 * Whether the ID of a check, or the key of one of its problems, belongs to the built-in plugin for services. Where the check itself is
 * available, prefer `isAboutServices`, which asks what it reads. Reports and the states of alerts only store its ID. Facts also do not tell
 * `services/operator-ready` from `health/pods-run`: both only read the pods.
 */
export const isBuiltinServiceCheck = (id: string): boolean =>
  pluginOf(id) === builtinNamespaces['@restate-preflight/plugin-services']
