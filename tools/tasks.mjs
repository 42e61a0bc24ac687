/**
 * What `set-up.mjs` can run. A task has one command, whose words are separated by spaces, and `needs` lists the tasks that run before it.
 * It can also be a function of the options.
 * A task with a `phase` prints that line, and its own output only after a failure.
 * A group has named tasks instead, and `about` is the line that lists one.
 *
 * These are not targets of nx, which turns each exit code into 1, and kills a task 5 s after Ctrl-C, while it may still stop its servers.
 */
const source = 'node --conditions=@restate-preflight/source'

const proofs = {
  advice: {
    about: 'runs the slow end-to-end tests, which follow advice and install from Git',
    needs: ['build'],
    command: 'vitest run --root e2e --project advice --project alone',
  },
  audits: {
    about: 'audits a cluster while it changes, crashes and is upgraded',
    needs: ['cli'],
    command: `${source} e2e/proofs/audits.ts`,
  },
  'can-i': {
    about: 'compares the answers of `can-i stop` with clusters that lose these nodes',
    needs: ['cli'],
    command: `${source} e2e/proofs/can-i.ts`,
  },
  compose: {
    about: 'starts the Compose file with images from local files (needs Docker with Compose)',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/compose.ts`,
  },
  deploy: {
    about: 'asks about 44 deployments of a service in use, makes each one, and compares the results',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/deploy.ts`,
  },
  fleet: {
    about: 'kills a worker and PostgreSQL while three `serve` processes watch 301 clusters',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/fleet.ts`,
  },
  fuzz: {
    about: 'gives damaged input to the parsers for five minutes, with a new seed',
    command: 'node e2e/proofs/fuzz.ts',
  },
  image: {
    about: 'builds the container image and runs it (needs Docker)',
    command: 'e2e/proofs/image.sh',
  },
  kubernetes: {
    about: 'installs the chart on a real Kubernetes, and stops pods and machines (needs root)',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/kubernetes.ts`,
  },
  lifecycle: {
    about: 'bootstraps 50 clusters and polls their state',
    command: `${source} e2e/proofs/lifecycle.ts`,
  },
  manifests: {
    about: 'compares the answers of `can-i register --manifest` with the dry run of real servers',
    needs: ['binaries'],
    command: `${source} e2e/proofs/manifests.ts`,
  },
  metadata: {
    about:
      'edits metadata and restores backups, pastes what the audit prints, and restarts (needs etcd and BusyBox)',
    needs: ['cli'],
    command: `${source} e2e/proofs/metadata.ts`,
  },
  recipes: {
    about: 'follows the deployment guide with harmless and broken releases (needs Go and Python)',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/recipes.ts`,
  },
  replay: {
    about: 'replays calls on changed handlers with each tested SDK, then resumes them there',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/replay.ts`,
  },
  rollback: {
    about:
      'rolls back 240 changed handlers, and compares the effects and the result of each call (needs Python)',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/rollback.ts`,
  },
  rolling: {
    about: 'calls a service while `plan` restarts five nodes and upgrades three',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/rolling.ts`,
  },
  sdks: {
    about: 'tests the commands with services in six languages (needs their toolchains)',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/sdks.ts`,
  },
  traffic: {
    about: 'judges recorded calls from a folder, unchanged and with injected faults',
    command: `${source} e2e/proofs/traffic.ts`,
  },
  truth: {
    about: 'breaks nodes and services, and compares each verdict with what callers see',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/proofs/truth.ts`,
  },
}

const benchmarks = {
  'can-i': {
    about: 'measures what the history adds to the time of `can-i restart`',
    needs: ['cli'],
    command: `${source} e2e/bench/can-i.ts`,
  },
  check: {
    about:
      'compares the time of `check` with the same reads by the tools of Restate (needs hyperfine and curl)',
    needs: ['cli'],
    command: `${source} e2e/bench/check.ts`,
  },
  commands: {
    about: 'measures each command and each page of `serve` at the usual size, and at ten times that',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/bench/commands.ts`,
  },
  configure: {
    about: 'measures `can-i configure` with files of 100 settings',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/bench/configure.ts`,
  },
  findings: {
    about: 'measures a custom check with 10,000 findings',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/bench/findings.ts`,
  },
  deployments: {
    about: 'measures the commands with 5,000 deployments',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/bench/deployments.ts`,
  },
  forecasts: {
    about: 'measures the accuracy of forecasts',
    command: `${source} e2e/bench/forecasts.ts`,
  },
  history: {
    about: 'measures the space that 14 days of a cluster take',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/bench/history.ts`,
  },
  migration: {
    about: 'measures how long Restate 1.8 takes to migrate 100,000 calls',
    needs: ['binaries'],
    command: `${source} e2e/bench/migration.ts`,
  },
  outcomes: {
    about: 'measures `check` with 1,000,000 completed calls',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/bench/outcomes.ts`,
  },
  queries: {
    about: 'sends each query to a server while it grows to 420,000 calls',
    needs: ['binaries'],
    command: 'vitest run --root packages/cluster --mode full query-sizes',
  },
  replay: {
    about: 'measures `replay` with 1,000 open calls',
    needs: ['cli', 'binaries'],
    command: `${source} e2e/bench/replay.ts`,
  },
  scale: {
    about: 'measures `check` on large simulated clusters',
    needs: ['cli'],
    command: `${source} e2e/bench/scale.ts`,
  },
  serve: {
    about: 'measures `serve` with 50 simulated clusters',
    needs: ['cli'],
    command: `${source} e2e/bench/serve.ts`,
  },
  'serve-memory': {
    about: 'measures the memory of `serve` during 5,000 checks',
    needs: ['cli'],
    command: `${source} e2e/bench/serve-memory.ts`,
  },
  services: {
    about: 'measures the queries with 100,000 invocations',
    needs: ['cli'],
    command: `${source} e2e/bench/services.ts`,
  },
}

/** Only end-to-end tests use what is built. The others read the sources. */
const listNeedsOfTests = (paths) =>
  paths.some((path) => /(^|[\\/])e2e([\\/]|$)/.test(path)) ? ['server', 'build'] : ['server']

export const tasks = {
  server: {
    phase: 'downloading Restate, if it is not there yet',
    command: 'node packages/local-cluster/src/install-binaries.ts',
  },
  binaries: { command: 'node packages/local-cluster/src/install-binaries.ts --all' },
  build: { phase: 'building all packages', command: 'nx run-many -t build' },
  cli: { phase: 'building the command', command: 'nx run restate-preflight:build' },
  demo: { needs: ['server', 'cli'], command: `${source} tools/demo.ts` },
  docs: { command: 'nx run @restate-preflight/docs:site' },
  'docs:dev': { command: `${source} docs/site/dev.ts` },
  record: { needs: ['build'], command: 'env PREFLIGHT_RECORD=1 vitest run --root e2e' },
  release: { command: 'node tools/release.ts' },
  test: { needs: ['server'], command: 'node tools/run-tests.ts quick' },
  'test:long': { needs: ['binaries'], command: 'node tools/run-tests.ts' },
  'test:file': { needs: listNeedsOfTests, command: 'node tools/test-file.ts' },
  proof: { group: proofs },
  bench: { group: benchmarks },
}
