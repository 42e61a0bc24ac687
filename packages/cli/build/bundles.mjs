/** Bundles the code that Node.js runs. Each function returns the metafiles of its builds. */
import { cp, glob, readFile, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { build } from 'esbuild'

/** The command with its built-in plugins, as one script for program.cjs, and the parts that it loads when it needs them. */
export async function bundleCommand() {
  const parts = new Map()
  const options = {
    ...common,
    format: 'cjs',
    plugins: [separateParts(parts), lazyExports, unusedLoaders, unusedResources],
  }
  const builds = [
    await build({
      ...options,
      entryPoints: ['src/program.ts'],
      outfile: 'dist/bundle.cjs',
      define: { 'import.meta': 'importMeta' },
      supported: { 'dynamic-import': false },
      banner: {
        js: `(function (module, require, __filename, __dirname, importMeta) {'use strict'`,
      },
      footer: { js: '})' },
    }),
  ]
  await escapeToAscii('dist/bundle.cjs')
  // A part can add further parts.
  for (const [name, file] of parts)
    builds.push(await build({ ...options, entryPoints: [file], outfile: `dist/${name}` }))
  for (const name of ['program.cjs', 'code-cache.cjs']) await cp(`build/${name}`, `dist/${name}`)
  return builds.map(({ metafile }) => metafile)
}

/** esbuild keeps other characters in regular expressions. With one of them, Node.js needs two bytes for each character of the file. */
async function escapeToAscii(file) {
  const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  await writeFile(file, (await readFile(file, 'utf8')).replaceAll(/[\u0080-\uffff]/g, escaped))
}

/** The API for checks and the test kit, as ES modules that share their chunks. */
export async function bundleApi() {
  const api = await Array.fromAsync(glob('src/api/**/*.ts', { exclude: ['**/*.test.ts'] }))
  const { metafile } = await build({
    ...common,
    entryPoints: api,
    outbase: 'src',
    outdir: 'dist',
    splitting: true,
    format: 'esm',
    plugins: [lazyExports, unusedLoaders],
    // Some dependencies are CommonJS and use what ES modules do not have.
    banner: {
      js: `import { createRequire as __createRequire } from 'node:module'
const require = __createRequire(import.meta.url), __filename = import.meta.filename, __dirname = import.meta.dirname`,
    },
  })
  return [metafile]
}

const common = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  minifySyntax: true,
  minifyWhitespace: true,
  conditions: ['@restate-preflight/source'],
  external: [
    // oclif looks for these when a plugin is developed in TypeScript; the packed CLI never does.
    'typescript',
    'ts-node',
    'tsconfig-paths',
    // The test kit must use the copy that runs the tests.
    'vitest',
  ],
  metafile: true,
  logLevel: 'warning',
}

/** Large libraries that most runs do not need. In the script, every run would read them. */
const largeLibraries =
  /^(?:@kubernetes\/client-node|execa|grpc-health-check|import-meta-resolve|kysely|markdown-it|pg|pg-boss|prom-client|undici|ws|yaml)(?:\/|$)/

/** These modules import files of the user. In a script, `import()` needs an experimental option. */
const importers = /\/(?:import-file|load-module)\.ts$/

/** This module imports several entry points of Ajv. As parts of their own, each would have a copy of its core. */
const metaSchemas = /\/meta-schemas\.ts$/

/** Leaves these imports out of a bundle, and adds their files to `parts`, by their name in dist/. */
const separateParts = (parts) => ({
  name: 'separate-parts',
  setup: ({ onResolve }) => {
    for (const filter of [largeLibraries, importers, metaSchemas])
      onResolve({ filter }, ({ importer, kind, path }) => {
        if (kind === 'entry-point') return undefined
        const file = createRequire(importer).resolve(path)
        const name = `${path.match(/\w+/g).join('-')}.cjs`
        // Another version of a library stays with the code that uses it.
        if (parts.has(name) && parts.get(name) !== file) return undefined
        parts.set(name, file)
        return { path: `./${name}`, external: true }
      })
  },
})

/** Leaves out loaders that are never called. Only the health service of `serve` uses the loader for .proto files, and expects its file in its own package. */
const unusedLoaders = {
  name: 'unused-loaders',
  setup: ({ onLoad, onResolve }) => {
    // cosmiconfig needs it only for its own loader of YAML.
    onResolve({ filter: /^js-yaml$/ }, ({ importer, path }) =>
      importer.includes('cosmiconfig') ? { path, external: true } : undefined,
    )
    // grpc-js needs it only to describe its own channels.
    onResolve({ filter: /^@grpc\/proto-loader$/ }, ({ importer, path }) =>
      importer.includes('grpc-health-check') ? undefined : { path, external: true },
    )
    onLoad({ filter: /grpc-health-check.build.src.health\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replaceAll('../../proto', './proto'),
    }))
  },
}

/**
 * An `import` of a module of Node.js reads all its exports, also those that load more code on first use. For `node:http`, this is a
 * WebSocket client that takes as long to load as Node.js takes to start. As CommonJS, only the exports that we use are read.
 */
const lazyExports = {
  name: 'lazy-exports',
  setup: ({ onLoad, onResolve }) => {
    onResolve({ filter: /^node:(crypto|http|module|process|sqlite|tls|util|zlib)$/ }, ({ kind, path }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin' } : undefined,
    )
    onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}')`,
    }))
  },
}

/** The loader of kubeconfigs imports the classes for all resources of Kubernetes, and does not use them. */
const unusedResources = {
  name: 'unused-resources',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\.?\// }, ({ path, resolveDir }) =>
      /client-node.dist.gen/.test(join(resolveDir, path))
        ? { path: join(resolveDir, path), sideEffects: false }
        : undefined,
    ),
}
