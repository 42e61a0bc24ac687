// @module-tag commands
import { cp, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startReceiver } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { noHelm, render } from '../../src/chart.ts'
import { eventually } from '../../src/eventually.ts'
import { blockOf, withAddress } from '../../src/guides.ts'
import { binary, fixture, preflight } from '../../src/preflight.ts'

const recipe = (text: string): Promise<string> => blockOf('audit-a-cluster', text)

/** A folder with a check whose finding only fails an audit. */
const workspace = async (config: string): Promise<string> => {
  const folder = await mkdtemp(fixture('audit-'))
  await writeFile(join(folder, 'restate-preflight.config.yaml'), `${config}\nplugins: [./rules.mjs]\n`)
  await writeFile(
    join(folder, 'rules.mjs'),
    `import { defineCheck, definePlugin, facts } from 'restate-preflight'
    export default definePlugin('acme', [defineCheck({
      id: 'acme/five-nodes', should: 'there are five nodes', severity: 'medium',
      facts: { cluster: facts.nodesConfiguration },
      messages: { few: { summary: 'There are too few nodes', fix: ['Add nodes.'] } },
      run({ facts, report }) { if (facts.cluster.nodes.length < 5) report('few', {}) },
    })])`,
  )
  return folder
}

/** Runs `serve` during an outage, until it has reported both the outage and the finding of the audit. */
const expectAlerts = async (configFor: (address: string) => string): Promise<void> => {
  await using cluster = await simulate()
  await using receiver = await startReceiver<{ readonly answer: string }>()
  await cluster.kill('n3')
  const cwd = await workspace(configFor(cluster.node('n1').address).replace('format: slack', 'format: json'))
  const serving = execa(binary(), ['serve', '--history', 'history.db', '--listen', '127.0.0.1:0'], {
    cwd,
    env: { SLACK_URL: receiver.alertsUrl },
    reject: false,
  })
  onTestFinished(() => void serving.kill('SIGKILL'))
  const sent = () => receiver.alerts.map((alert) => JSON.stringify(alert)).join('\n')
  await expect
    .poll(sent, eventually)
    .toContain('"summary":"There are too few nodes","details":"","fix":"Add nodes.","isNew":true')
  await expect.poll(sent, eventually).toContain('health/node-alive')
}

it('alerts at the first failure of a nightly audit in serve', async () => {
  const config = await recipe('schedules:')
  const cwd = await workspace(config)
  const env = { SLACK_URL: 'http://127.0.0.1:1' }
  expect(await preflight(['config', 'validate'], { cwd, env })).toMatchObject({ exitCode: 0 })
  // As the only schedule, the audit does not wait for the night.
  await expectAlerts((address) =>
    withAddress(config, address).replace('schedules:', 'schedules:\n    default: off'),
  )
})

// Skipped only without Helm, and never with CI=true.
it.skipIf(noHelm)('alerts about an audit and an outage with the values for the chart', async () => {
  const objects = await render(parse(await blockOf('run-in-kubernetes', '# values.yaml')) as object)
  const { data } =
    objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === 'restate-preflight') ?? {}
  const config = data?.['restate-preflight.config.yaml'] ?? ''
  expect(objects.map(({ kind }) => kind)).toContain('PersistentVolumeClaim')
  expect(config).toContain('url: http://127.0.0.1:9122')
  expect(config).toContain('namespace: restate')
  await expectAlerts((address) => config.replace('namespace: restate', `addresses: ['${address}']`))
})

it('keeps the history of a CI job in its cache', async () => {
  await using cluster = await simulate()
  const text = withAddress(await recipe('.gitlab-ci.yml'), cluster.node('n1').address)
  const { script, variables: env, cache } = (parse(text) as { readonly audit: Job }).audit
  const [first, second] = [await workspace(''), await workspace('')]
  const args = script[0].replace(/^npx --yes --package \S+ restate-preflight /, '').split(' ')
  expect(await preflight(args, { cwd: first, env })).toMatchObject({ exitCode: 1 })
  for (const path of cache.paths) await cp(join(first, path), join(second, path), { recursive: true })
  expect(await preflight(args, { cwd: second, env })).toMatchObject({ exitCode: 1 })
  expect(await readFile(join(second, 'audit.html'), 'utf8')).toContain('There are too few nodes')
  expect(
    (await preflight(['history'], { cwd: second, env })).stdout.match(/ failed .* audit$/gm),
  ).toHaveLength(2)
  const weekly = (await recipe('history diff')).split('restate-preflight ')[1]?.trim().split(' ') ?? []
  expect((await preflight(weekly, { cwd: second, env })).stdout).toMatch(
    /^- \*\*Grade:\*\* [A-F] \(.+\) → [A-F] \(.+\)$/m,
  )
})

interface Job {
  readonly script: readonly [string]
  readonly variables: Readonly<Record<string, string>>
  readonly cache: { readonly paths: readonly string[] }
}
