import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import base from '../vitest.base.ts'

const files = (...names: readonly string[]) => names.map((name) => `test/${name}.e2e.test.ts`)

/** `npm test` runs these files. */
const quick = files('every-command', 'release-files', 'release-surface')

/** Files without a real cluster. `npm run test:long` runs them, and then all files that no list names. */
const commands = files(
  'action',
  'admin-access',
  'admin-url',
  'audit-guide',
  'autocomplete',
  'chart',
  'collector-example',
  'configure',
  'ends',
  'explain',
  'formats',
  'gate-saved',
  'html-report',
  'plugin-new',
  'plugins',
  'recipes',
  'release-commands',
  'release-forms',
  'release-history',
  'simulation-example',
  'start',
  'trends',
  'tutorial',
  'usage',
)

/** `npm run proof -- advice` runs these files, as a step of `.ci/weekly`. */
const proofs = files(
  'advice',
  'blind-spots',
  'buffering-proxy',
  'call-advice',
  'causes',
  'cloud-flags',
  'configure-keys',
  'disputed-node',
  'faulty-disk',
  'faulty-network',
  'full-metadata-store',
  'growth',
  'impossible-replication',
  'install-from-git',
  'more-outages',
  'old-calls',
  'outdated-server',
  'procedures',
  'serve-services',
  'single-node',
  'slow-store',
  'sound-store',
  'starved-nodes',
  'unusual-nodes',
  'weak-store',
  'whole-deployment',
)

/** They start first, so that none of them runs alone at the end. See the durations that `npm run test:long` prints. */
const longest = files(
  'verify',
  'states',
  'upgrade',
  'guard',
  'namespace',
  'consistency',
  'status',
  'cut-off',
  'metadata',
  'can-i',
  'calls',
  'services',
  'tls',
  'durability',
  'locations',
  'external-metadata',
)

class LongestFirst extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const index = longest.findIndex((file) => moduleId.endsWith(file))
      return index < 0 ? longest.length : index
    }
    return (await super.sort(specifications)).toSorted((a, b) => rank(a) - rank(b))
  }
}

export default defineConfig({
  ...base,
  test: {
    ...base.test,
    // Those of a project come on top of these.
    include: [],
    isolate: true,
    globalSetup: ['src/install-cli.ts'],
    // Only end a hang. A busy machine may need long.
    testTimeout: 400_000,
    hookTimeout: 400_000,
    // Clusters mostly wait, even on a machine with two cores.
    maxWorkers: 3,
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        extends: true,
        test: {
          name: 'clusters',
          include: ['test/**/*.e2e.test.ts'],
          exclude: [...quick, ...commands, ...proofs],
        },
      },
      { extends: true, test: { name: 'commands', include: commands } },
      { extends: true, test: { name: 'quick', include: quick } },
      { extends: true, test: { name: 'proofs', include: proofs } },
    ],
  },
})
