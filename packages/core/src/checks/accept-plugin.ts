import { PreflightError } from '../error/index.ts'
import { type Plugin, pluginApiVersion, pluginDefect } from './plugin.ts'

type RangeTest = (text: string) => boolean

/**
 * Validates a loaded plugin, for the command and for the test kit.
 * @throws PreflightError RP1104 or RP1105.
 */
export const acceptPlugin = (value: unknown, specifier: string, isVersionRange: RangeTest): Plugin => {
  const refuse = (defect: string | null): void => {
    if (defect === null) return
    throw new PreflightError('RP1104', `${specifier}: ${defect}`, { target: specifier })
  }
  refuse(pluginDefect(value))
  const plugin = value as Plugin
  if (plugin.apiVersion !== pluginApiVersion) throw otherVersion(plugin, specifier)
  refuse(unknownRange(plugin, isVersionRange))
  return plugin
}

/** @throws PreflightError RP1106 if two checks have the same ID. */
export const refuseDuplicateChecks = (plugins: readonly Plugin[]): void => {
  const owners = new Map<string, string>()
  for (const plugin of plugins) {
    for (const { id } of plugin.checks) {
      const owner = owners.get(id)
      if (owner !== undefined) {
        const where =
          owner === plugin.name
            ? `${owner} defines ${id} twice`
            : `${owner} and ${plugin.name} both define ${id}`
        throw new PreflightError('RP1106', where, { target: id })
      }
      owners.set(id, plugin.name)
    }
  }
}

const unknownRange = ({ checks }: Plugin, isVersionRange: RangeTest): string | null => {
  const wrong = checks.find(
    ({ applies }) => applies?.restate !== undefined && !isVersionRange(applies.restate),
  )
  return wrong === undefined
    ? null
    : `check "${wrong.id}": applies.restate is "${wrong.applies.restate}"; use a version range, such as >=1.7`
}

const otherVersion = ({ name, version, apiVersion }: Plugin, specifier: string): PreflightError => {
  const message = `${specifier} (${name} ${version}) uses plugin API ${apiVersion}, but this version of restate-preflight supports plugin API ${pluginApiVersion}`
  return new PreflightError('RP1105', message, {
    target: specifier,
    fix:
      apiVersion > pluginApiVersion
        ? `Update restate-preflight, or install a version of ${name} that was built for plugin API ${pluginApiVersion}.`
        : `Update ${name} to a version that was built for plugin API ${pluginApiVersion}.`,
  })
}
