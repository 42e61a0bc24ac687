import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'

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
        ...(has('vitest.config.ts') && (special[root] ?? { test: vitest })),
        ...(has('tsconfig.lib.json') && { build: compile }),
      }
      return [file, { projects: { [root]: { targets } } }]
    }),
]

/** Runs on the CPU time that the clusters of the end-to-end tests leave. */
const vitest = {
  command: 'nice vitest run',
  options: { cwd: '{projectRoot}' },
  cache: true,
}

/** Never cached, because they test servers and the packed command. */
const endToEnd = {
  ...vitest,
  cache: false,
  dependsOn: [
    { projects: ['restate-preflight'], target: 'build' },
    // Compiles the packages that the CLI depends on.
    { projects: ['workspace'], target: 'typecheck' },
  ],
}

const special = {
  e2e: {
    test: { ...endToEnd, command: 'vitest run --project clusters' },
    'test-commands': { ...endToEnd, command: 'nice vitest run --project commands' },
  },
  // Tests of the repository read all of it, so no list of inputs would be right.
  tools: {
    test: { ...vitest, cache: false, dependsOn: [{ projects: ['workspace'], target: 'pages' }] },
  },
}

const compile = {
  command: 'node node_modules/typescript-native/bin/tsc -b {projectRoot}/tsconfig.lib.json',
}
