import { existsSync, readFileSync, statSync } from 'node:fs'
import module from 'node:module'

/**
 * Loads TypeScript files as the compiler reads them. Node.js alone refuses `import` in a CommonJS package, and needs the extension `.ts` in
 * each relative import.
 */
export const supportTypeScriptFiles = (): void => {
  if (!process.features.typescript) return
  let loading: module.ModuleHooks | undefined
  module.registerHooks({
    resolve: (specifier, context, nextResolve) => {
      const resolved = nextResolve(completed(specifier, context.parentURL), context)
      // A load hook changes how Node.js loads all other modules, so runs without TypeScript have none.
      if (isTypeScript(resolved.url)) loading ??= module.registerHooks({ load })
      return resolved
    },
  })
}

const isTypeScript = (url: string): boolean => /^file:[^?]*\.m?ts(?:\?|$)/.test(url)

/** `./limits` and `./limits.js` can both mean `./limits.ts`. */
const completed = (specifier: string, parent = ''): string => {
  if (!specifier.startsWith('.') || !isTypeScript(parent)) return specifier
  const isFile = (path: string) =>
    existsSync(new URL(path, parent)) && statSync(new URL(path, parent)).isFile()
  const others = ['.js', '.ts', '/index.js', '/index.ts'].map((end) => specifier + end)
  return [specifier, specifier.replace(/(?<=\.[cm]?)js$/, 'ts'), ...others].find(isFile) ?? specifier
}

const load: module.LoadHookSync = (url, context, nextLoad) => {
  const source = isTypeScript(url) ? readFileSync(new URL(url), 'utf8') : ''
  const code = source.replaceAll(/^[ \t]*\/\*[^]*?\*\//gm, '')
  return moduleSyntax.test(code) && !/^module\.exports\b/m.test(code)
    ? { format: 'module-typescript', source, shortCircuit: true }
    : nextLoad(url, context)
}

/** A file that only imports and exports types can still be CommonJS. */
const moduleSyntax = /(?:^|;)\s*(?:import|export)\b\s*(?!(?:type|interface|declare)\b)[\w{*'"]/m
