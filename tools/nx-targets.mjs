import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { longTests, repeatedTests, testsInDepth } from './long-tests.mjs'

/**
 * Gives each project its targets by the files that it has, so that no package repeats them:
 * `test` for a vitest.config.ts, `build` for a tsconfig.lib.json. A package.json that names a target itself wins.
 */
export const name = 'restate-preflight-targets'

export const createNodes = [
  '{{packages,plugins}/*/package.json,e2e/package.json,tools/project.json}',
  (files, _options, { workspaceRoot }) =>
    files.map((file) => {
      const root = dirname(file)
      const has = (wanted) => existsSync(join(workspaceRoot, root, wanted))
      const targets = {
        ...(has('vitest.config.ts') && (root === 'e2e' ? endToEndTests : testsOf(root))),
        ...(has('tsconfig.lib.json') && { build: compile }),
      }
      return [file, { projects: { [root]: { targets } } }]
    }),
]

const vitest = (...args) => ({
  command: ['vitest run', ...args].join(' '),
  options: { cwd: '{projectRoot}' },
})

/** Fails if one of the files is missing. */
const listed = (root, files) => ({
  command: ['node tools/test-file.ts', ...files.map((file) => `${root}/${file}`)].join(' '),
})

const repeating = (root) => ({
  ...listed(root, repeatedTests[root]),
  options: { env: { PREFLIGHT_REPEAT: '1' } },
})

const testsOf = (root) => {
  const [long, deep] = [longTests[root] ?? [], testsInDepth[root] ?? []]
  return {
    test: {
      command: 'vitest run',
      // The flag --exclude does not reach the projects of a configuration.
      options: { cwd: '{projectRoot}', env: { EXCLUDED_TESTS: [...long, ...deep].join(' ') } },
      // Tests of the repository read all of it, so no list of inputs would be right.
      cache: root !== 'tools',
      outputs: ['{workspaceRoot}/.vitest/results/{projectRoot}'],
    },
    ...(long.length > 0 && { 'test-long': listed(root, long) }),
    ...(deep.length > 0 && { 'test-depth': listed(root, deep) }),
    ...(root in repeatedTests && { 'test-repeats': repeating(root) }),
  }
}

/** Never cached, because they test servers and the packed command. */
const endToEnd = (target) => ({
  ...target,
  dependsOn: [
    // By its name, nx would take the root package, which has the same name.
    { projects: ['tag:room:cli'], target: 'build' },
    // Compiles the packages that the CLI depends on.
    { projects: ['workspace'], target: 'typecheck' },
  ],
})

const endToEndTests = {
  test: endToEnd(vitest('--project quick')),
  'test-long': endToEnd(vitest('--project commands')),
  // A single node needs little CPU time, and has no peers that could take it for dead.
  'test-one-node': endToEnd(vitest('--project one-node --maxWorkers 4')),
  'test-clusters': endToEnd(vitest('--project clusters')),
  'test-depth': endToEnd({ ...vitest('--project depth'), parallelism: false }),
  'test-repeats': endToEnd(repeating('e2e')),
}

const compile = {
  command: 'node node_modules/typescript-native/bin/tsc -b {projectRoot}/tsconfig.lib.json',
}
