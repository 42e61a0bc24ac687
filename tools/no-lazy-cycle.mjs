import { existsSync, readFileSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import ts from 'typescript'

/** An ESLint rule against cycles through `import()`, which `import/no-cycle` of oxlint does not follow. Imports of types count too. */
export const noLazyCycle = {
  meta: { type: 'problem', messages: { cycle: 'Import cycle: {{path}}' } },
  create: (context) => ({
    'ImportExpression > Literal.source[value=/^\\./]': (node) => {
      const folder = dirname(context.filename)
      const files = pathBetween(resolve(folder, node.value), context.filename)
      if (files === undefined) return
      const path = files.map((file) => relative(folder, file)).join(' → ')
      context.report({ node, messageId: 'cycle', data: { path } })
    },
  }),
}

function pathBetween(start, end) {
  const paths = new Map([[start, [start]]])
  for (const [file, path] of paths)
    for (const next of importsOf(file)) if (!paths.has(next)) paths.set(next, [...path, next])
  return paths.get(end)
}

/** By the text of a file, so that an editor sees changes. */
const parsed = new Map()

/** Only relative imports, because the boundaries between packages allow no cycles. */
function importsOf(file) {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
  return parsed
    .getOrInsertComputed(text, () => ts.preProcessFile(text).importedFiles)
    .flatMap(({ fileName }) => (fileName.startsWith('.') ? resolve(dirname(file), fileName) : []))
}
