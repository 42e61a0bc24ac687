import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Check, Plugin } from '@restate-preflight/core'
import { reportSchemas } from '@restate-preflight/engine/schema'
import { checksById } from '@restate-preflight/testkit/internal'
import { cliPage, type CommandClass, type SharedFlags } from './cli-page.ts'
import { configPage } from './config-page.ts'
import { endingsPage } from './endings-page.ts'
import { environmentPage } from './environment-page.ts'
import { exitCodesPage } from './exit-codes-page.ts'
import { factsPage } from './facts-page.ts'
import { faultMatrixPage } from './fault-matrix-page.ts'
import { formatsPage } from './formats-page.ts'
import { judgePage } from './judge-page.ts'
import { messagesPage } from './messages-page.ts'
import { metricsPage } from './metrics-page.ts'
import { schemaPage } from './schema-page.ts'
import { sdksPage } from './sdks-page.ts'

/** The reference pages that are generated completely, by file name in `docs/reference`. */
export const referencePages = async (
  root: string,
  plugins: readonly Plugin[],
  pageOf: (check: Check) => string,
): Promise<ReadonlyMap<string, string>> => {
  const { commands, shared } = await loadCommands(root)
  const checks = plugins.flatMap(checksById)
  const pages: readonly (readonly [string, Promise<string>])[] = [
    ['cli', cliPage(commands, shared)],
    ['configuration', configPage(join(root, 'packages/core/src/settings/config.ts'), plugins)],
    ['endings', endingsPage()],
    ['environment', environmentPage(root, Object.assign({}, ...Object.values(shared)))],
    ['exit-codes', exitCodesPage()],
    ['facts', factsPage(root)],
    ['fault-matrix', faultMatrixPage(join(root, 'e2e/recorded/faults'), checks, pageOf)],
    ['formats', formatsPage([...reportSchemas().keys()])],
    ['judge', judgePage()],
    ['messages', messagesPage(checks, pageOf)],
    ['metadata-fields', metadataFieldsPage(root)],
    ['metrics', metricsPage(root)],
    ['sdks', sdksPage()],
    ...[...reportSchemas()].map(
      ([name, schema], index, all) =>
        [`schema-${name}`, schemaPage(name, schema, all.slice(0, index))] as const,
    ),
  ]
  return new Map(await Promise.all(pages.map(async ([name, text]) => [`${name}.md`, await text] as const)))
}

/** The page is made from the samples and recordings of the decoder's tests, which are not exported. */
const metadataFieldsPage = async (root: string): Promise<string> => {
  const url = pathToFileURL(join(root, 'packages/wire/test/fields-page.ts')).href
  const { fieldsPage } = (await import(url)) as { readonly fieldsPage: () => Promise<string> }
  return fieldsPage()
}

/** The CLI is not a library, so its source files are loaded by path. */
const loadCommands = async (
  root: string,
): Promise<{
  readonly commands: { readonly [id: string]: CommandClass }
  readonly shared: SharedFlags
}> => {
  const load = (file: string): Promise<unknown> =>
    import(pathToFileURL(join(root, 'packages/cli/src', file)).href)
  const { commands } = (await load('commands.ts')) as {
    readonly commands: { readonly [id: string]: CommandClass }
  }
  const flags = (await load('flags/flags.ts')) as { readonly [name: string]: unknown }
  return { commands, shared: sharedFlags(flags) }
}

/** The groups of flags that `flags.ts` exports: `connectionFlags` → `connection`. */
const sharedFlags = (exported: { readonly [name: string]: unknown }): SharedFlags =>
  Object.fromEntries(
    Object.entries(exported).flatMap(([name, group]) =>
      name.endsWith('Flags') && typeof group === 'object'
        ? [[name.replace('Flags', ''), group as SharedFlags[string]]]
        : [],
    ),
  )
