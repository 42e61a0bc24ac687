import { globSync } from 'node:fs'
import nx from '@nx/eslint-plugin'
import { defineConfig, globalIgnores } from 'eslint/config'
import { importX } from 'eslint-plugin-import-x'
import tseslint from 'typescript-eslint'
import { listZones } from './tools/folder-order.mjs'
import { namedErrorCodes } from './tools/named-error-codes.mjs'
import { noLazyCycle } from './tools/no-lazy-cycle.mjs'
import { onePlaceForWrites } from './tools/one-place-for-writes.mjs'

const tests = ['**/*.test.ts', '**/test/**/*.ts', 'e2e/**/*.ts', 'tools/**/*.ts', 'docs/**/*.ts']

/** Rooms whose every answer follows from their arguments: no clock, no randomness, no environment, no output. */
const pureRooms = [
  'packages/core/src/**/*.ts',
  'packages/reporters/src/**/*.ts',
  'packages/{deployments,maintenance,node-settings}/src/**/screen.ts',
  'plugins/*/src/checks/**/*.ts',
]

/** Which package may import which. docs/explanation/architecture.md shows it as a picture. */
const mayImport = {
  core: [],
  wire: ['core'],
  cluster: ['core', 'wire'],
  engine: ['core'],
  config: ['core', 'engine'],
  reporters: ['core', 'engine'],
  history: ['core', 'engine'],
  server: ['core', 'config', 'engine', 'history', 'reporters'],
  deployments: ['core', 'engine', 'reporters'],
  maintenance: ['core', 'engine', 'reporters'],
  'node-settings': ['core', 'config', 'engine', 'reporters'],
  kubernetes: ['core', 'engine', 'maintenance'],
  testkit: ['core', 'wire'],
  'local-cluster': [],
  plugin: ['core'],
  cli: [
    'core',
    'cluster',
    'config',
    'deployments',
    'engine',
    'history',
    'kubernetes',
    'maintenance',
    'node-settings',
    'reporters',
    'server',
    'plugin',
    'testkit',
  ],
  e2e: ['local-cluster', 'testkit'],
  tools: ['core', 'config', 'engine', 'reporters', 'testkit', 'local-cluster', 'plugin'],
  docs: ['core', 'cluster', 'testkit', 'cli'],
  // Measurements and proofs run the libraries in process.
  repository: [
    'local-cluster',
    'core',
    'cluster',
    'deployments',
    'engine',
    'history',
    'maintenance',
    'testkit',
  ],
}

/** What tests may import besides: the author's kit, and real clusters where a room speaks with the network. */
const testsMayImport = {
  ...Object.fromEntries(Object.entries(mayImport).map(([room, rooms]) => [room, [...rooms, 'testkit']])),
  core: [],
  testkit: mayImport.testkit,
  'local-cluster': [],
  e2e: mayImport.e2e,
  wire: ['core', 'local-cluster'],
  history: [...mayImport.history, 'testkit', 'local-cluster'],
  cluster: [...mayImport.cluster, 'testkit', 'local-cluster'],
}

const boundaries = (rooms) => [
  'error',
  {
    allow: ['../vitest.base.ts', '../../vitest.base.ts'],
    banTransitiveDependencies: false,
    enforceBuildableLibDependency: false,
    // The table of formats is read at start, and each format is loaded when it is wanted. The modules that import the history
    // statically are themselves loaded on demand. Of `cluster`, only the entry point for replays is.
    checkDynamicDependenciesExceptions: [
      '@restate-preflight/cluster',
      '@restate-preflight/reporters',
      '@restate-preflight/history',
      '@restate-preflight/kubernetes',
      '@restate-preflight/deployments',
      '@restate-preflight/maintenance',
    ],
    depConstraints: Object.entries(rooms).map(([room, targets]) => ({
      sourceTag: `room:${room}`,
      onlyDependOnLibsWithTags: targets.map((target) => `room:${target}`),
    })),
  },
]

const impure = 'is not in a pure room: take it as a parameter, or read it as a fact.'

const hostIsForOthers = {
  regex: '^restate-preflight(/|$)|/packages/cli/',
  message: 'It re-exports core and testkit for authors of checks. In this repository, import those.',
}

const packageRoots = globSync('{packages,plugins}/*/package.json', { cwd: import.meta.dirname }).map((file) =>
  file.split(/[\\/]/, 2).join('/'),
)

/** Keeps each folder of a package from importing those that build on it. */
const orderFolders = (root) => ({
  files: [`${root}/src/**/*.ts`],
  ignores: tests,
  plugins: { 'import-x': importX },
  rules: { 'import-x/no-restricted-paths': ['error', { zones: listZones(root) }] },
})

/** The rules that need types are in .oxlintrc.json. */
export default defineConfig(
  globalIgnores([
    '**/dist',
    'docs/.vitepress/pages',
    'docs/.vitepress/cache',
    '**/out-tsc',
    '**/gen',
    '.nx',
    'e2e/fixtures',
  ]),
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  {
    files: ['**/*.ts'],
    extends: [tseslint.configs.recommended],
    plugins: { '@nx': nx, local: { rules: { 'no-lazy-cycle': noLazyCycle } } },
    rules: {
      'local/no-lazy-cycle': 'error',
      '@nx/enforce-module-boundaries': boundaries(mayImport),
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      '@typescript-eslint/no-import-type-side-effects': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      '@typescript-eslint/ban-ts-comment': [
        'error',
        { minimumDescriptionLength: 0, 'ts-expect-error': false },
      ],
      'no-restricted-imports': ['error', { patterns: [hostIsForOthers] }],
      'no-restricted-syntax': [
        'error',
        noDefaultExport(),
        {
          selector: 'MemberExpression[property.name="pathname"] > NewExpression MetaProperty',
          message: 'The path of a URL encodes spaces and other characters. Use fileURLToPath.',
        },
      ],
      eqeqeq: ['error', 'always', { null: 'ignore' }],
      'no-constant-binary-expression': 'error',
      'prefer-const': 'error',
    },
  },
  {
    files: ['packages/*/src/**/*.ts'],
    // Restate's SDK serves HTTP/2.
    ignores: ['packages/local-cluster/src/services.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [hostIsForOthers, { regex: '^(node:)?http2$', message: 'Use @grpc/grpc-js (ADR 0031).' }],
        },
      ],
    },
  },
  {
    files: ['docs/examples/**/*.ts'],
    rules: { 'no-restricted-imports': 'off' },
  },
  {
    files: tests,
    rules: { '@nx/enforce-module-boundaries': boundaries(testsMayImport) },
  },
  {
    files: pureRooms,
    ignores: tests,
    rules: {
      'no-restricted-globals': [
        'error',
        ...[
          'console',
          'process',
          'fetch',
          'performance',
          'setTimeout',
          'setInterval',
          'crypto',
          'globalThis',
        ].map((name) => ({ name, message: `${name} ${impure}` })),
      ],
      'no-restricted-properties': [
        'error',
        { object: 'Date', property: 'now', message: `The clock ${impure}` },
        { object: 'Math', property: 'random', message: `Randomness ${impure}` },
      ],
      'no-restricted-imports': [
        'error',
        { patterns: [hostIsForOthers, { regex: '^node:', message: `Node ${impure}` }] },
      ],
      'no-restricted-syntax': [
        'error',
        noDefaultExport(),
        { selector: 'NewExpression[callee.name="Date"][arguments.length=0]', message: `The clock ${impure}` },
        { selector: 'CallExpression[callee.name="Date"]', message: `The clock ${impure}` },
      ],
    },
  },
  {
    files: ['plugins/*/src/**/*.ts'],
    ignores: tests,
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          name: '@restate-preflight/core/host',
          message: 'Built-in checks use the API of custom checks. Export what they need from core/helpers.',
        },
      ],
    },
  },
  {
    files: ['{packages,plugins}/*/src/**/*.ts'],
    ignores: [...tests, 'packages/local-cluster/**', 'plugins/consistency/src/repairs.ts'],
    plugins: { advice: { rules: { 'one-place-for-writes': onePlaceForWrites } } },
    rules: { 'advice/one-place-for-writes': 'error' },
  },
  {
    files: ['{packages,plugins}/*/src/**/*.ts'],
    ignores: [...tests, 'packages/core/src/error/{catalogue,*-errors}.ts'],
    plugins: { errors: { rules: { 'named-codes': namedErrorCodes } } },
    rules: { 'errors/named-codes': 'error' },
  },
  packageRoots.map(orderFolders),
  {
    // Where vitest, oclif, or the host that loads a plugin by name asks for a default export.
    files: [
      '**/vitest.config.ts',
      'vitest.base.ts',
      'e2e/src/install-cli.ts',
      'packages/cli/src/commands/**/*.ts',
      'plugins/*/src/plugin.ts',
      'docs/.vitepress/**/*.ts',
      'docs/examples/**/*.ts',
    ],
    rules: { 'no-restricted-syntax': 'off' },
  },
)

function noDefaultExport() {
  return { selector: 'ExportDefaultDeclaration', message: 'Name what you export: one name everywhere.' }
}
