import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import base from '../vitest.base.ts'

const files = (...names: readonly string[]) => names.map((name) => `test/${name}.e2e.test.ts`)

/** `npm test` runs these files. */
const quick = files('every-command', 'release-files', 'release-surface')

/** Files without a real cluster. `npm run test:long` runs this list and the next two. */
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
  'team-plugins',
  'trends',
  'tutorial',
  'usage',
)

/** Files whose clusters have one real node at most. The longest are first, so that none of them runs alone at the end. */
const oneNode = files(
  'verify',
  'services',
  'rollback',
  'waiting-calls',
  'deployment-recipes',
  'outages',
  'lasting-faults',
  'usual-errors',
  'ordinary-calls',
  'endless-waits',
  'smoke-test',
  'deploy',
  'replay',
  'register',
  'house-rules',
  'ordinary-releases',
  'ordinary-changes',
  'show-calls',
  'dashboard',
  'release-results',
  'release-c7e92b09',
  'faults',
  'fleet',
  'rollout',
  'node-versions',
  'install',
  'default-cluster',
  'first-look',
  'large-registry',
  'newer-server',
  'all-clusters',
  'configure-start',
  'configure-secrets',
)

/** Files with several real nodes, or with Kubernetes. The longest are first. */
const clusters = files(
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
  'tls',
  'durability',
  'locations',
  'external-metadata',
  'serve',
  'truth',
  'simulated',
  'slow-disk',
  'life',
  'wait',
  'pipeline',
  'history',
  'kubernetes',
  'chart-pods',
  'addresses',
  'misconfigured',
  'placement',
  'proxy',
  'remove-node',
  'roles',
  'settings',
)

/** It needs the built site, as in `.ci/weekly short`. */
const site = files('docs-site')

const longest = [...oneNode, ...clusters]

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
          // All other files, and so each new one. `npm run proof -- advice` runs them, as a step of `.ci/weekly`.
          name: 'proofs',
          include: ['test/**/*.e2e.test.ts'],
          exclude: [...quick, ...commands, ...oneNode, ...clusters, ...site],
        },
      },
      { extends: true, test: { name: 'commands', include: commands } },
      { extends: true, test: { name: 'quick', include: quick } },
      { extends: true, test: { name: 'one-node', include: oneNode } },
      { extends: true, test: { name: 'clusters', include: clusters } },
      { extends: true, test: { name: 'site', include: site } },
    ],
  },
})
