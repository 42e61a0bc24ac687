/** Loads the bundle for the launcher and for oclif. It runs as a script, because V8 can only cache what a script has compiled so far. */
/* global __dirname, __filename */
const { join } = require('node:path')
const { pathToFileURL } = require('node:url')
const { cachedScript } = require('./code-cache.cjs')

const importMeta = {
  dirname: __dirname,
  filename: __filename,
  url: pathToFileURL(__filename).href,
  resolve: (specifier) => pathToFileURL(require.resolve(specifier)).href,
}
const bundle = cachedScript(join(__dirname, 'bundle.cjs')).runInThisContext()
bundle(module, require, __filename, __dirname, importMeta)
