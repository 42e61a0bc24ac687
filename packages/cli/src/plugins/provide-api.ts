import module from 'node:module'
import { codeOf } from '@restate-preflight/core/host'

/**
 * Lets plugins and configuration files import `restate-preflight` where it is not installed, for example with a global command or in
 * the image. They then get the API of the running command. A project that has installed the package keeps its own version.
 */
export const provideApi = (): void => {
  module.registerHooks({
    resolve: (specifier, context, nextResolve) => {
      if (!ownPackage.test(specifier) || context.parentURL === import.meta.url)
        return nextResolve(specifier, context)
      try {
        return nextResolve(specifier, context)
      } catch (error) {
        if (!isNotFound(error)) throw error
        // A package can import itself by its name, through the `exports` of its manifest.
        return { url: import.meta.resolve(specifier), shortCircuit: true }
      }
    },
  })
}

const ownPackage = /^restate-preflight(?:\/|$)/

/** `import` and `require` use different codes. */
const isNotFound = (error: unknown): boolean =>
  ['ERR_MODULE_NOT_FOUND', 'MODULE_NOT_FOUND'].includes(codeOf(error))
