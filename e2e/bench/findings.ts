/**
 * Measures `check` on one real node, with a custom rule that reports as many high findings as the limit allows.
 * `npm run bench -- findings`; exit code 1 if a finding is lost.
 */
import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@restate-preflight/local-cluster'
import { measureCli } from '@restate-preflight/local-cluster/harness'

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

const record = ['--record', '--history', join(folder, 'history.db')]
const cases = {
  terminal: [],
  HTML: ['-o', 'html'],
  Markdown: ['-o', 'markdown'],
  'first recorded run': record,
  'second recorded run': record,
}
for (const [title, args] of Object.entries(cases)) {
  const { used, durationMs, stdout, exitCode } = await measureCli([
    'check',
    '-s',
    local.node('n1').address,
    '--config',
    config,
    ...args,
  ])
  const figures = [
    `${(durationMs / 1_000).toFixed(1)} s`,
    `${((used.userCPUTime + used.systemCPUTime) / 1e6).toFixed(1)} s of CPU time`,
    `${(used.maxRSS / 1_000).toFixed(0)} MB`,
    `${(stdout.length / 1_000).toFixed(0)} kB of output`,
  ]
  console.log(`${title}: ${figures.join(', ')}`)
  assert.equal(exitCode, 1)
  assert.match(stdout, /10,?000 high findings/)
}
