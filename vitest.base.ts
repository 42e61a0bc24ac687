import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { defaultExclude, defineConfig, type ViteUserConfig } from 'vitest/config'
import type { Reporter, SerializedError } from 'vitest/node'

// nx sets FORCE_COLOR. With both variables, each Node.js process that a test starts would print a warning.
if (process.env['FORCE_COLOR'] !== undefined) delete process.env['NO_COLOR']

/**
 * Tests read the sources: the source condition of our packages' exports makes a build unnecessary. Node.js also gets these conditions, so
 * with `import` among them, `require` would load ES modules.
 */
const conditions = ['@restate-preflight/source', 'node', 'default']

const store = (file: string, result: object): void => {
  const path = join(import.meta.dirname, '.vitest/results', `${file}.json`)
  mkdirSync(dirname(path), { recursive: true })
  // Other packages still run while the results of one are read.
  writeFileSync(
    `${path}.part`,
    JSON.stringify({ file, project: relative(import.meta.dirname, process.cwd()), ...result }),
  )
  renameSync(`${path}.part`, path)
}

const describeError = ({ message, stacks, diff }: SerializedError): string => {
  const place = stacks?.find(({ file }) => file.endsWith('.test.ts'))
  return [
    message.slice(0, 600),
    place ? `at ${basename(place.file)}:${place.line}` : [],
    typeof diff === 'string' ? diff.slice(0, 1_500) : [],
  ]
    .flat()
    .join('\n  ')
}

/** Stores the result of each test file, for the totals of `tools/run-tests.ts`. Only a failed file keeps its evidence. */
const results: Reporter = {
  onTestModuleEnd: (module) => {
    const file = relative(import.meta.dirname, module.moduleId)
    const { collectDuration, duration } = module.diagnostic()
    const states = Array.from(module.children.allTests(), (test) => test.result().state)
    const failures = Array.from(
      module.children.allTests('failed'),
      (test) => `${test.fullName}\n  ${test.result().errors?.map(describeError)[0]}`,
    ).concat([module, ...module.children.allSuites()].flatMap((suite) => suite.errors().map(describeError)))
    if (module.ok())
      rmSync(join(import.meta.dirname, '.vitest/evidence', file), { recursive: true, force: true })
    const command = [
      ...['PREFLIGHT_DRIVER', 'PREFLIGHT_REPEAT'].flatMap((name) =>
        name in process.env ? `${name}=${process.env[name]}` : [],
      ),
      `npm run test:file -- ${file}`,
    ].join(' ')
    const notes = Array.from(module.children.allTests()).flatMap((test) =>
      test.annotations().map(({ message }) => message),
    )
    const skips = Array.from(module.children.allTests()).flatMap((test) => {
      const result = test.result()
      return result.state === 'skipped' ? (result.note ?? test.fullName) : []
    })
    store(file, { command, ms: collectDuration + duration, states, failures, notes, skips })
  },
  onTestRunEnd: (modules, unhandled) => {
    if (unhandled.length === 0) return
    const root = relative(import.meta.dirname, process.cwd())
    const files = modules.map(({ moduleId }) => relative(import.meta.dirname, moduleId))
    const command = `npm run test:file -- ${files.join(' ')}`
    store(`${root}/unhandled errors`, { command, ms: 0, states: [], failures: unhandled.map(describeError) })
  },
}

const include = ['src/**/*.test.ts', 'test/**/*.test.ts']

const rootPattern = import.meta.dirname.replaceAll(/\W/g, '\\$&')

/**
 * Node.js loads these sources itself, because Vite would transform them again for each package that imports them. `vi.mock` does not reach
 * them. They must only import each other, or a module would be loaded twice.
 */
const sharedSources = new RegExp(
  `^${rootPattern}/(packages/(core|wire|engine|testkit)|plugins/[^/]+)/src/.*(?<!\\.test)\\.ts$`,
)

/** Watch mode only notices changes in what Vite has loaded. */
const isSingleRun = process.argv.includes('run')

const base = defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions, externalConditions: conditions } },
  test: {
    include,
    exclude: [...defaultExclude, ...(process.env['EXCLUDED_TESTS']?.match(/\S+/g) ?? [])],
    passWithNoTests: false,
    reporters: ['default', results],
    restoreMocks: true,
    server: { deps: { external: isSingleRun ? [sharedSources] : [] } },
    setupFiles: ['seed-properties', 'keep-evidence'].map((name) =>
      join(import.meta.dirname, `tools/${name}.ts`),
    ),
    // The environments of Restate's CLI on this machine must not select a cluster or a token, and its history must not be compared.
    env: { RESTATE_CLI_CONFIG_HOME: '/dev/null', XDG_STATE_HOME: '/dev/null' },
    // Most of our code consists of pure functions, and loading it again for each file would take most of the time.
    isolate: false,
    // Other tests use the processor at the same time.
    testTimeout: 60_000,
    hookTimeout: 60_000,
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
