import { PreflightError } from '@restate-preflight/core'
import validateName from 'validate-npm-package-name'

/** The names of a new plugin. */
export interface PluginNames {
  /** The package name. */
  readonly name: string
  /** The first part of its check IDs. */
  readonly namespace: string
}

/** Names of built-in plugins, which cannot be reused. */
export interface Taken {
  /** Names of the built-in packages. */
  readonly packages: readonly string[]
  readonly namespaces: readonly string[]
}

const namespaceForm = /^[a-z][a-z0-9-]*$/
const ourScope = '@restate-preflight/'
const ourPackage = 'restate-preflight'

/**
 * The names of a new plugin. The default namespace is the last part of the package name without common prefixes: for
 * `@acme/restate-preflight-plugin-storage`, it is `storage`.
 * @throws PreflightError RP1120 for an invalid package name, RP1121 for an invalid namespace, RP1122 for reserved names.
 */
export const pluginNames = (name: string, namespace: string | undefined, taken: Taken): PluginNames => {
  const { validForNewPackages, errors = [], warnings = [] } = validateName(name)
  const [problem] = [...errors, ...warnings]
  if (!validForNewPackages || /\/\./.test(name)) {
    const reason = problem ?? 'its last part cannot start with a period'
    throw new PreflightError('RP1120', `"${name}" is not a valid package name: ${reason}`, {
      target: name,
    })
  }
  if (name === ourPackage || name.startsWith(ourScope) || taken.packages.includes(name))
    throw new PreflightError('RP1122', `"${name}" is already the name of a restate-preflight package`, {
      target: name,
    })
  return { name, namespace: namespaceOf(name, namespace, taken) }
}

const namespaceOf = (name: string, given: string | undefined, { namespaces }: Taken): string => {
  const namespace =
    given ??
    lastPart(name).replace(/^(?:restate-)?(?:preflight-)?(?:plugin-)?|(?:-preflight)?(?:-plugin)?$/g, '')
  if (!namespaceForm.test(namespace)) {
    const made = given === undefined ? `, derived from "${name}",` : ''
    throw new PreflightError(
      'RP1121',
      `the namespace "${namespace}"${made} is invalid: use lowercase letters, digits and hyphens, and start with a letter`,
      { target: name },
    )
  }
  if (!namespaces.includes(namespace)) return namespace
  throw new PreflightError('RP1122', `the namespace "${namespace}" is already used by a built-in plugin`, {
    target: name,
  })
}

/** The package name without the scope. */
export const lastPart = (name: string): string => name.slice(name.indexOf('/') + 1)
