/**
 * Measures `check` on one real node, with a custom rule that reports as many high findings as the limit allows.
 * `npm run bench -- findings`.
 */
import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@restate-preflight/local-cluster'
import { measureCli } from '@restate-preflight/local-cluster/harness'
import { buildsToCompare, measureInTurn } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'
import { listUsage, readUsage } from './goals/usage.ts'

const builds = await buildsToCompare()
await using cleanup = new AsyncDisposableStack()
const folder = cleanup.adopt(await mkdtemp(join(tmpdir(), 'preflight-findings-')), (path) =>
  rm(path, { recursive: true }),
)
const config = join(folder, 'config.yaml')
await writeFile(config, 'plugins: [./rules.mjs]')
await writeFile(
  join(folder, 'rules.mjs'),
  `import { defineCheck, definePlugin, facts } from 'restate-preflight'
  export default definePlugin('acme', [defineCheck({
    id: 'acme/https', should: 'deployments use HTTPS', severity: 'high', facts: { cluster: facts.nodesConfiguration },
    run({ facts, report }) {
      for (let id = 0; id < 10000; id++)
        report('Deployment ' + id + ' of ' + facts.cluster.clusterName + ' has no HTTPS', { key: 'dp' + id, fix: 'Move dp' + id + '.' })
    },
  })])`,
)

await using local = await startCluster({ driver: 'processes', nodes: 1 })
await local.provision({ partitions: 4 })
await local.waitUntilServing()

const cases = {
  terminal: [],
  HTML: ['-o', 'html'],
  Markdown: ['-o', 'markdown'],
  'first recorded run': ['--record'],
  'second recorded run': ['--record'],
}
for (const [title, flags] of Object.entries(cases)) {
  const { kilobytes, ...usage } = await measureInTurn(builds, 1, async (build) => {
    const args = ['check', '-s', local.node('n1').address, '--config', config, ...flags]
    const env = { XDG_STATE_HOME: join(folder, `state-${builds.indexOf(build)}`) }
    const result = await measureCli(args, [], { build, env })
    assert.equal(result.exitCode, 1)
    assert.match(result.stdout, /10,?000 high findings/)
    return { ...readUsage(result), kilobytes: result.stdout.length / 1_000 }
  })
  printFigures(...listUsage(title, usage), { figure: `${title}, kB of output`, ...kilobytes, noise: 1 })
}
