/** Builds dist/: the command, the API for checks, the dashboard, and the schemas, pages and templates that they read. */
import { cp, glob, mkdir, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { build } from 'esbuild'
import { Plugin } from '@oclif/core'
import { reportSchemas } from '@restate-preflight/engine/schema'
import { createGenerator } from 'ts-json-schema-generator'
import { bundleApi, bundleCommand } from './build/bundles.mjs'
import { thirdPartyLicenses } from './build/licenses.mjs'

await rm('dist', { recursive: true, force: true })
const bundles = [...(await bundleCommand()), ...(await bundleApi())]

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
await cp('../../CHANGELOG.md', 'dist/CHANGELOG.md')
await writeFile('dist/THIRD-PARTY-LICENSES.txt', thirdPartyLicenses([...bundles, dashboard.metafile]))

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
  join(
    dirname(
      createRequire(new URL('../server/package.json', import.meta.url)).resolve(
        'grpc-health-check/package.json',
      ),
    ),
    'proto',
  ),
  'dist/proto',
  {
    recursive: true,
  },
)

// The pages and examples that `explain` prints. It adds the headers of checks and errors.
const manual = [
  'index.md',
  '{tutorial,how-to,reference,explanation}/**/*.md',
  'examples/*.ts',
  'examples/recipes/*',
]
for await (const file of glob(manual, { cwd: '../../docs' }))
  await cp(`../../docs/${file}`, `dist/manual/${file}`)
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
