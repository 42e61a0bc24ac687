import { mkdirSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { defineConfig, type ViteUserConfig } from 'vitest/config'
import type { Reporter } from 'vitest/node'

/**
 * Tests read the sources: the source condition of our packages' exports makes a build unnecessary. Node.js also gets these conditions, so
 * with `import` among them, `require` would load ES modules.
 */
const conditions = ['@restate-preflight/source', 'node', 'default']

/** Stores the duration of each test file, which `npm test` prints at its end (`tools/durations.ts`). */
const durations: Reporter = {
  onTestModuleEnd: (module) => {
    const folder = join(import.meta.dirname, 'node_modules/.cache/test-durations')
    const name = relative(import.meta.dirname, module.moduleId).replaceAll('/', '+')
    const { collectDuration, duration } = module.diagnostic()
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, name), String(collectDuration + duration))
  },
}

const include = ['src/**/*.test.ts', 'test/**/*.test.ts']

const base = defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions, externalConditions: conditions } },
  test: {
    include,
    passWithNoTests: false,
    reporters: ['default', durations],
    restoreMocks: true,
    setupFiles: [join(import.meta.dirname, 'tools/seed-properties.ts')],
    // The environments of Restate's CLI on this machine must not select a cluster or a token.
    env: { RESTATE_CLI_CONFIG_HOME: '/dev/null' },
    // Most of our code consists of pure functions, and loading it again for each file would take most of the time.
    isolate: false,
    // Other tests use the processor at the same time.
    testTimeout: 60_000,
  },
})

export default base

/** The configuration of a package in which these files need a process each, because they replace modules or depend on their state. */
export const isolating = (...files: string[]): ViteUserConfig => ({
  ...base,
  test: {
    ...base.test,
    include: [],
    projects: [
      { extends: true, test: { name: 'shared', include, exclude: files } },
      { extends: true, test: { name: 'isolated', include: files, isolate: true } },
    ],
  },
})
