// @module-tag depth
/** Follows four guides on one real cluster, whose damage grows from test to test. With PREFLIGHT_RECORD=1, it saves their screens. */
import { once } from 'node:events'
import { copyFile, writeFile } from 'node:fs/promises'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { developerAt, findFreePorts, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { callAll, listen, serveCounter } from '@restate-preflight/local-cluster/harness'
import { service } from '@restatedev/restate-sdk'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { repository } from '../../src/action-runner.ts'
import { eventually } from '../../src/eventually.ts'
import { program } from '../../src/program.ts'
import { openGuide, type Reader } from './reader.ts'

const prometheus = program('Prometheus', 'prometheus')
const resources = new AsyncDisposableStack()
afterAll(() => resources.disposeAsync())
const nodes = ['1', '2', '3'].map((id) => ({ env: { RESTATE_FORCE_NODE_ID: id } }))
const cluster = resources.use(await startCluster({ driver: 'processes', nodes, clusterName: 'shop' }))
await cluster.provision({ partitions: 4 })
await cluster.waitUntilServing()
const developer = developerAt(cluster.node('n1'))
const services = ['Cart', 'Payments'].map((name) => service({ name, handlers: { run: async () => 1 } }))
await developer.register(resources.use(await serveServices(services)))
await developer.register(resources.use(await serveCounter()))
resources.use(callAll(cluster.nodes.slice(0, 2), 4))

const succeeds = async (reader: Reader, script: string) => {
  const { exitCode, stdout } = await reader.run(script)
  expect(exitCode, stdout).toBe(0)
  return stdout
}

const inBackground = (reader: Reader, line: string) => {
  const running = reader.run(`exec ${line}`)
  const stop = async () => {
    running.kill()
    await running
  }
  onTestFinished(stop)
  return stop
}

it('an audit finds a value that was written back, alerts, and passes after its repair', async () => {
  const reader = await openGuide('audit-a-cluster', cluster)
  const ctl = (words: string) => succeeds(reader, `restatectl -s http://10.0.0.1:5122 ${words}`)
  await reader.copy('restate-preflight.config.yaml')
  await ctl('metadata get --key bifrost_config > old.json')
  await ctl('logs seal 0 --yes')
  await cluster.waitUntilServing()
  await reader.see('audit-passes')
  const [, nightly = 'false'] = (await reader.block('MAILTO')).split('cd ~/audit && ')
  expect(await succeeds(reader, nightly)).toBe('')
  await ctl('metadata put --key bifrost_config old.json')
  await succeeds(reader, 'restate-preflight wait --for consistency/cache-matches-store')
  const damaged = await reader.see('audit-fails', 'docs/how-to/recover.md')
  expect(await reader.run(nightly)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('bifrost_config'),
  })

  await using slack = createServer()
  reader.env['SLACK_URL'] = `http://${await listen(slack)}`
  // As the only schedule, the audit does not wait for the night.
  await writeFile(
    join(reader.folder, 'now.yaml'),
    (await reader.block('schedules:')).replace('schedules:', 'schedules:\n    default: off'),
  )
  const [port] = await findFreePorts(1)
  const stop = inBackground(reader, `restate-preflight serve --config now.yaml --listen 127.0.0.1:${port}`)
  const [request, response] = (await once(slack, 'request')) as [IncomingMessage, ServerResponse]
  const { text } = (await json(request)) as { text: string }
  response.end()
  await stop()
  expect(text).toContain('bifrost_config')

  await succeeds(reader, /restatectl metadata patch(?:.*\\\n)*.*/.exec(damaged)?.[0] ?? 'false')
  await succeeds(reader, 'restate-preflight check audit --record')
  expect(await succeeds(reader, 'restate-preflight history')).toMatch(/ F +failed [^]* [AB] +passed /)
})

it('a gate deploys, refuses without a node, and accepts a waiver', async () => {
  const reader = await openGuide('gate-a-pipeline', cluster)
  const { deploy } = parse(await reader.block('# .gitlab-ci.yml')) as {
    deploy: { variables: object; script: string[] }
  }
  Object.assign(reader.env, deploy.variables)
  await succeeds(reader, await reader.block('chmod +x'))
  expect(await succeeds(reader, deploy.script.join('\n'))).toContain('Deployed.')
  await reader.see('gate-passes')
  expect(await succeeds(reader, await reader.block('--report report.json'))).toContain('Deployed.')
  await succeeds(reader, await reader.block('wait --for serving'))

  await cluster.node('n3').kill()
  await cluster.waitUntilServing({ nodes: ['n1', 'n2'] })
  await reader.see('node-down', 'README.md')
  expect(await reader.see('gate-fails')).not.toContain('Deployed.')
  await succeeds(reader, await reader.block('waiver add'))
  expect(await succeeds(reader, 'restate-preflight gate pre-deploy -- ./deploy.sh')).toMatch(
    /WAIVED[^]*Deployed\./,
  )
})

// Skipped only without Prometheus, and never with CI=true.
it.skipIf(prometheus.skip)('Prometheus loads the rules, and scrapes the grades', async () => {
  const reader = await openGuide('use-prometheus', cluster)
  const [own = '', web] = (await findFreePorts(2)).map((port) => `127.0.0.1:${port}`)
  await writeFile(
    join(reader.folder, 'prometheus.yml'),
    (await reader.block('# prometheus.yml')).replace('127.0.0.1:9122', own),
  )
  await copyFile(
    join(repository, 'docs/examples/recipes/prometheus-rules.yaml'),
    join(reader.folder, 'prometheus-rules.yaml'),
  )
  inBackground(reader, `${(await reader.block('serve -s')).trim()} --listen ${own}`)
  inBackground(
    reader,
    `prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address=${web}`,
  )
  expect(await reader.see('prometheus')).toMatch(/plugin="health".*\} 1$/m)
  const get = async (path: string) => (await fetch(`http://${web}/api/v1/${path}`)).text()
  await expect
    .poll(() => get('query?query=restate_preflight_plugin_grade{job="restate-preflight"}==1'), eventually)
    .toContain('"plugin":"health"')
  expect(await get('rules')).toContain('RestateClusterFailing')
})
