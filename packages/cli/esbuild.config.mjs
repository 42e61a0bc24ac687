/**
 * Bundles the CLI with its built-in plugins, the API for checks and all dependencies. Chunks are loaded when a command needs them, and
 * the command and the API share them.
 */
import { cp, glob, mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { build } from 'esbuild'
import { Plugin } from '@oclif/core'
import { reportSchemas } from '@restate-preflight/engine/schema'
import { createGenerator } from 'ts-json-schema-generator'
import { thirdPartyLicenses } from './build/licenses.mjs'

/** Only the health service of `serve` uses the loader for .proto files, and expects its file in its own package. */
const protoLoader = {
  name: 'proto-loader',
  setup: ({ onLoad, onResolve }) => {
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
 * WebSocket client that takes as long to load as Node.js takes to start. As CommonJS, only the exports that we use are read,
 * and those that an older Node.js lacks are undefined instead of an error.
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

const api = await Array.fromAsync(glob('src/api/**/*.ts', { exclude: ['**/*.test.ts'] }))

await rm('dist', { recursive: true, force: true })
const program = await build({
  entryPoints: ['src/program.ts', 'src/compat/plugin-api.ts', ...api],
  outdir: 'dist',
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20.19',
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
  plugins: [lazyExports, protoLoader, unusedResources],
  // Some dependencies are CommonJS and use what ES modules do not have.
  banner: {
    js: `import { createRequire as __createRequire } from 'node:module'
const require = __createRequire(import.meta.url), __filename = import.meta.filename, __dirname = import.meta.dirname
if (parseInt(globalThis.process.versions.node) < 24) require('#older-node')`,
  },
  metafile: true,
  logLevel: 'warning',
})

const olderNode = await build({
  entryPoints: ['build/older-node.cjs'],
  outfile: 'dist/older-node.cjs',
  bundle: true,
  minify: true,
  platform: 'node',
  metafile: true,
  logLevel: 'warning',
})

// The script and the style of the dashboard of `serve`.
const dashboard = await build({
  entryPoints: [
    { in: '../server/src/browser/main.ts', out: 'dashboard' },
    { in: '../server/src/browser/dashboard.css', out: 'dashboard' },
  ],
  outdir: 'dist/dashboard',
  bundle: true,
  minify: true,
  format: 'esm',
  target: 'es2023',
  conditions: ['@restate-preflight/source'],
  metafile: true,
  logLevel: 'warning',
})

await cp('../../LICENSE', 'dist/LICENSE')
await writeFile(
  'dist/THIRD-PARTY-LICENSES.txt',
  thirdPartyLicenses([program.metafile, olderNode.metafile, dashboard.metafile]),
)

// With these, editors complete and check configuration and waiver files.
await mkdir('dist/schema')
for (const [name, file, type] of [
  ['config', 'settings/config.ts', 'ConfigFile'],
  ['waivers', 'settings/waiver-file.ts', 'WaiverFile'],
]) {
  const generator = createGenerator({
    path: `../core/src/${file}`,
    tsconfig: '../core/tsconfig.lib.json',
    skipTypeCheck: true,
  })
  const schema = generator.createSchema(type)
  // Top-level keys that start with `x-` hold YAML anchors.
  schema.definitions[type].patternProperties = { '^x-': {} }
  await writeFile(`dist/schema/${name}-v1.schema.json`, `${JSON.stringify(schema, null, 2)}\n`)
}

// Describes everything that `-o json` prints.
for (const [name, schema] of reportSchemas())
  await writeFile(`dist/schema/${name}-v2.schema.json`, `${JSON.stringify(schema, null, 2)}\n`)

await cp(
  join(dirname(createRequire(import.meta.url).resolve('grpc-health-check/package.json')), 'proto'),
  'dist/proto',
  {
    recursive: true,
  },
)

// The hand-written text of the pages. `explain` adds the headers.
for await (const page of glob(['*.md', 'errors/*.md'], { cwd: '../../docs/reference' }))
  await cp(`../../docs/reference/${page}`, `dist/reference/${page}`)
for (const plugin of ['provisioning', 'health', 'consistency', 'services'])
  await cp(`../../plugins/${plugin}/src/checks`, 'dist/checks', {
    recursive: true,
    filter: (path) => !path.endsWith('.ts'),
  })

// `plugin new` writes the example of the documentation. Two of its files have other names here: npm publishes no `.gitignore`, and a
// manifest in a package may be taken for its own.
const example = '../../docs/examples/a-plugin-of-your-own'
await cp(example, 'dist/template', {
  recursive: true,
  filter: (path) => !/^(?:node_modules|dist|package(?:-lock)?\.json|\.gitignore)$/.test(basename(path)),
})
await cp(`${example}/.gitignore`, 'dist/template/gitignore')
await cp(`${example}/package.json`, 'dist/template/manifest.json')

// oclif's summary of the commands: with it, a run need not load every command.
await rm('oclif.manifest.json', { force: true })
const plugin = new Plugin({
  root: process.cwd(),
  type: 'core',
  ignoreManifest: true,
  errorOnManifestCreate: true,
})
await plugin.load()
await writeFile('oclif.manifest.json', `${JSON.stringify(plugin.manifest, null, 2)}\n`)
