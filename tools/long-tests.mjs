/**
 * The test files of each package that `npm run test:long` runs instead of `npm test`, because they start real servers, wait, or try many cases.
 * `npx vitest` in a package runs both kinds. Each end-to-end file names its stage in a tag.
 */
export const longTests = {
  'packages/cli': [
    'test/agreement.test.ts',
    'test/followed-advice.test.ts',
    'test/simulated-clocks.test.ts',
    'test/simulated-clusters.test.ts',
    'test/simulated-costs.test.ts',
    'test/simulated-properties.test.ts',
    'test/simulated-scale.test.ts',
    'test/simulated-scenarios.test.ts',
    'test/snapshots.fuzz.test.ts',
  ],
  'packages/cluster': [
    'test/busy.test.ts',
    'test/collect.test.ts',
    'test/dry-run.test.ts',
    'test/grouping.test.ts',
    'test/large-values.test.ts',
    'test/moving-queue.test.ts',
    'test/next-attempt.test.ts',
    'test/readme.test.ts',
    'test/real-cluster.test.ts',
    'test/restarted-service.test.ts',
    'test/sample.test.ts',
    'test/services.test.ts',
    'test/waits.test.ts',
  ],
  'packages/deployments': ['src/verify/every-read.test.ts', 'src/verify/lasting-faults.test.ts'],
  'packages/history': ['test/contract.test.ts', 'test/crash.test.ts'],
  'packages/local-cluster': ['test/nothing-left.test.ts', 'test/processes.test.ts'],
  'packages/server': ['src/alerts/alerts.test.ts'],
  'packages/testkit': ['test/lifecycle-properties.test.ts', 'test/what-if.test.ts'],
  'packages/wire': [
    'src/metadata/hostile.test.ts',
    'test/oracle.test.ts',
    'test/reflection.contract.test.ts',
  ],
}

/** The stage `depth` of `.ci/weekly short`. Each comment names what tests the same subject for each change. */
export const testsInDepth = {
  // The common tests of each check without its facts.
  'packages/cli': ['test/less-knowledge.test.ts'],
  // The other tests of the package, which send the queries to smaller servers.
  'packages/cluster': ['test/query-sizes.test.ts'],
  // `proof traffic --short`, and `every-read`.
  'packages/deployments': ['src/verify/series.test.ts'],
  // Each test that starts a cluster.
  'packages/local-cluster': ['test/containers.test.ts', 'test/ready.test.ts'],
  // The end-to-end tests of `can-i configure`.
  'packages/node-settings': ['test/configure-tools.test.ts'],
}

/** What `.ci/weekly short` runs with PREFLIGHT_REPEAT=1, which selects other versions of Restate and Node.js, and five times as many cases. */
export const repeatedTests = {
  e2e: [
    'nodes/calls',
    'maintenance/configure-start',
    'cli/docs-site',
    'gate/evidence',
    'gate/healthy-setups',
    'releases/install',
    'releases/node-versions',
    'services/show-calls',
    'plugins/simulated',
    'deployments/verify',
  ].map((name) => `test/${name}.e2e.test.ts`),
  'packages/cli': ['test/simulated-properties.test.ts', 'test/snapshots.fuzz.test.ts'],
  'packages/testkit': ['test/lifecycle-properties.test.ts', 'test/what-if.test.ts'],
}
