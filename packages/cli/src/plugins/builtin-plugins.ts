import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { Plugin } from '@restate-preflight/core'
import type { builtinNamespaces } from '@restate-preflight/core/host'

type Loaders = { readonly [name: string]: () => Promise<Plugin> }

/** The plugins that come with the CLI, by the name that configurations use. Loaded only when a command needs them. */
export const builtinPlugins: Loaders = {
  '@restate-preflight/plugin-provisioning': async () =>
    withPages((await import('@restate-preflight/plugin-provisioning')).default),
  '@restate-preflight/plugin-health': async () =>
    withPages((await import('@restate-preflight/plugin-health')).default),
  '@restate-preflight/plugin-consistency': async () =>
    withPages((await import('@restate-preflight/plugin-consistency')).default),
  '@restate-preflight/plugin-services': async () =>
    withPages((await import('@restate-preflight/plugin-services')).default),
} satisfies Record<keyof typeof builtinNamespaces, unknown>

export const loadBuiltinPlugins = (): Promise<readonly Plugin[]> =>
  Promise.all(Object.values(builtinPlugins).map((load) => load()))

/** The build copies the pages of all checks next to the bundle. Without a build, they are next to the checks. */
const copies = new URL('./checks/', import.meta.url)
const hasCopies = existsSync(copies)

const withPages = (plugin: Plugin): Plugin => ({
  ...plugin,
  page: (checkId) => {
    const name = checkId.slice(checkId.indexOf('/') + 1)
    const folder = hasCopies
      ? copies
      : new URL(`../../../../plugins/${plugin.namespace}/src/checks/`, import.meta.url)
    return readFile(new URL(`${name}/${name}.md`, folder), 'utf8')
  },
})
