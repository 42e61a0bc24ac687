import { isRecord } from '@restate-preflight/core/host'
import type { EarlierPlugin } from './plugin-adapter.ts'

/** The current form of a loaded plugin. Anything that is not an earlier plugin stays as it is, and is validated later. */
export const translatePlugin = async (plugin: unknown, specifier: string): Promise<unknown> =>
  isEarlier(plugin) ? (await import('./plugin-adapter.ts')).adaptPlugin(plugin, specifier) : plugin

const isEarlier = (plugin: unknown): plugin is EarlierPlugin =>
  isRecord(plugin) &&
  Array.isArray(plugin['checks']) &&
  (plugin['collectors'] !== undefined ||
    plugin['checks'].some((check) => isRecord(check) && 'evaluate' in check))

/** Earlier versions wrote the header of a page into its file. It is now added when the page is shown. */
export const withoutStoredHeader = (page: string): string =>
  page.replace(/^\s*<!-- generated: header -->[^]*?<!-- \/generated -->/u, '')

/**
 * The module for `@restate-preflight/core`, from which plugins imported the API; null for other specifiers. An installed copy is not
 * used, because a current one refuses earlier checks.
 */
export const earlierApiUrl = (specifier: string): string | null =>
  // The build puts the command into dist/, and this entry below it.
  /^@restate-preflight\/core(?:\/model)?$/u.test(specifier)
    ? new URL('compat/plugin-api.js', import.meta.url).href
    : null
