import type { Check, Plugin } from '@restate-preflight/core'
import { composeCheckPage, composeErrorPage, isErrorCode } from '@restate-preflight/core/host'
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { root } from './places.ts'

/** The Markdown of the page at `path`, from its source file. The pages of checks and error codes get their headers. */
export const pageText = (path: string, file: string): string => {
  const text = readFileSync(join(root, file), 'utf8')
  const check = checksByPage.get(path)
  if (check !== undefined) return composeCheckPage(check, text)
  const name = basename(path, '.md')
  return isErrorCode(name) ? composeErrorPage(name, text) : text
}

const plugins = await Promise.all(
  globSync('plugins/*/src/index.ts', { cwd: root }).map(
    (file) => import(pathToFileURL(join(root, file)).href) as Promise<{ readonly default: Plugin }>,
  ),
)

const checksByPage = new Map<string, Check>(
  plugins
    .flatMap((module) => module.default.checks)
    .map((check) => [`reference/checks/${check.id}.md`, check]),
)
