/** Follows "Run in Kubernetes", with the commands as the page has them. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startPostgres } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { hostAddress, preflightImage } from '@restate-preflight/local-cluster/kubernetes'
import { blocksOf, namespace, root, type Stage } from './stage.ts'

/** What the chart creates outside of its namespace. */
export const globalKinds =
  'validatingwebhookconfigurations,validatingadmissionpolicybindings,validatingadmissionpolicies,clusterrolebindings,clusterroles'

const blocks = (heading: string) => blocksOf('run-in-kubernetes.md', heading)
const follow = async (stage: Stage, heading: string): Promise<string> =>
  (await stage.shell((await blocks(heading))[0])).all

/** There is no registry, so the image that the page pushes is put together here. */
export const addImage = async ({ kubernetes }: Stage): Promise<void> => {
  const [, name = ''] = /docker push (\S+)/.exec((await blocks('Build the image'))[0]) ?? []
  await kubernetes.addImage({ ...preflightImage(join(root, 'packages/cli')), name })
}

export const installChart = async (stage: Stage): Promise<void> => {
  await stage.kubernetes.addVolume('history')
  const notes = await follow(stage, 'Install the chart')
  assert.match(notes, /networkPeers/)
  assert.doesNotMatch(notes, /WARNING/)
  assert.match(await follow(stage, 'Try the guard'), /Warning: restate-preflight allows this/)
}

/** The dashboard needs the token, and shows a recorded run with all nodes. */
export const openDashboard = async (stage: Stage): Promise<void> => {
  const run = await lastRun(stage)
  await using dashboard = await forwardDashboard(stage)
  assert.equal((await fetch(`${dashboardUrl}/api/clusters`)).status, 401)
  assert.equal(await dashboard.read('/api/notices'), '[]')
  const report = await dashboard.read(`/api/clusters/${namespace}/runs/${run}`)
  for (const pod of ['restate-0', 'restate-1', 'restate-2']) assert.ok(report.includes(pod), report)
}

/** Fails if `serve` rejects this token. */
export const openDashboardWith = async (stage: Stage, token: string): Promise<void> => {
  await using _dashboard = await forwardDashboard(stage)
  await read(`${dashboardUrl}/api/clusters`, token)
}

/** The new configuration replaces the pod of `serve`, which must still have the runs of the old one. */
export const configure = async (stage: Stage): Promise<void> => {
  const run = await lastRun(stage)
  const [values, commands = ''] = await blocks('Add a configuration')
  await writeFile(join(stage.cwd, 'values.yaml'), values)
  await writeFile(join(stage.cwd, 'waivers.yaml'), 'waivers: []\n')
  const pods = () => stage.kubectl('get', 'pods', '-l', 'app.kubernetes.io/component=serve', '-o', 'name')
  const [before, token] = [await pods(), await tokenOf(stage)]
  await stage.shell(`SLACK_URL=http://127.0.0.1:1\n${commands}`)
  assert.notEqual(await pods(), before)
  assert.equal(await tokenOf(stage), token)
  await using dashboard = await forwardDashboard(stage)
  assert.ok((await dashboard.read(`/api/clusters/${namespace}/runs/${run}`)).includes(run))
}

/** The latest report of `serve`, as JSON. The guide's command must find it in the history. */
export const lastReport = async (stage: Stage): Promise<string> => {
  const run = await lastRun(stage)
  assert.match(await follow(stage, 'Read the history'), / default$/m)
  await using dashboard = await forwardDashboard(stage)
  return await dashboard.read(`/api/clusters/${namespace}/runs/${run}`)
}

export const gateDeployment = async (stage: Stage): Promise<void> => {
  const [start, decide = ''] = await blocks('Gate a deployment')
  const { all: report } = await stage.shell(start)
  await writeFile(
    join(stage.cwd, 'my-service.yaml'),
    'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: mine }\n',
  )
  const { all } = await stage
    .shell(decide)
    .catch((cause: unknown) => assert.fail(`${report}\n${String(cause)}`))
  assert.match(all, /configmap\/mine created/)
}

/** Both replicas show the cluster, and its runs are in the database. */
export const usePostgres = async (stage: Stage): Promise<void> => {
  await using postgres = await startPostgres()
  const url = await postgres.createDatabase()
  await stage.kubernetes.expose(Number(new URL(url).port))
  const [commands] = await blocks('Run several replicas of `serve`')
  await stage.shell(`DATABASE_URL=${url.replace('127.0.0.1', hostAddress)}\n${commands}`)
  const run = await lastRun(stage)
  const { all: stored } = await stage.shell(
    `restate-preflight history --history ${url} --cluster ${namespace} -o json`,
  )
  assert.ok(stored.includes(run), stored)
  const selection = ['-l', 'app.kubernetes.io/component=serve', '-o', 'jsonpath={..podIP}']
  const addresses = (await stage.kubectl('get', 'pods', ...selection)).split(' ')
  assert.equal(addresses.length, 2)
  const token = await tokenOf(stage)
  for (const address of addresses)
    assert.ok(
      (await read(`http://${address}:9122/api/clusters/${namespace}/runs/${run}`, token)).includes(run),
    )
}

/** Only the volume stays. */
export const uninstallChart = async (stage: Stage): Promise<void> => {
  await follow(stage, 'Uninstall')
  const kinds = `${globalKinds},deployments,configmaps,secrets,pvc`
  const left = await stage.kubectl(
    'get',
    kinds,
    '-l',
    'app.kubernetes.io/name=restate-preflight',
    '-o',
    'name',
  )
  assert.equal(left, 'persistentvolumeclaim/restate-preflight-serve')
}

/** The guard must not block this, although its pods go with the namespace and its policy is `Fail`. */
export const deleteNamespaceWithGuard = async (stage: Stage): Promise<void> => {
  await follow(stage, 'Install the chart')
  await stage.kubectl('delete', 'namespace', namespace, '--timeout=5m')
  const [, removeRest = ''] = await blocks('Uninstall')
  await stage.shell(removeRest)
  assert.equal(
    await stage.kubectl('get', globalKinds, '-l', 'app.kubernetes.io/name=restate-preflight', '-o', 'name'),
    '',
  )
}

const dashboardUrl = 'http://127.0.0.1:9122'

const lastRun = async (stage: Stage): Promise<string> => {
  await using dashboard = await forwardDashboard(stage)
  let id: string | undefined
  await until('serve has a report', async () => {
    const report = await dashboard.read(`/api/clusters/${namespace}`).catch(() => '{}')
    id = (JSON.parse(report) as { readonly run?: { readonly id: string } }).run?.id
    return id !== undefined
  })
  return id ?? ''
}

/** The token in the Secret. */
export const tokenOf = async (stage: Stage): Promise<string> => {
  const [print = ''] = (await blocks('Open the dashboard'))[0].split('\n')
  return (await stage.shell(print)).stdout
}

const forwardDashboard = async (
  stage: Stage,
): Promise<AsyncDisposable & { read(path: string): Promise<string> }> => {
  const token = await tokenOf(stage)
  const [, forward = ''] = (await blocks('Open the dashboard'))[0].split('\n')
  const forwarding = stage.shell(`exec ${forward}`)
  const ended = forwarding.catch(() => undefined)
  await until('the port is forwarded', () =>
    read(`${dashboardUrl}/livez`, token).then(
      () => true,
      () => false,
    ),
  )
  return {
    read: (path) => read(dashboardUrl + path, token),
    [Symbol.asyncDispose]: async () => {
      forwarding.kill()
      await ended
    },
  }
}

const read = async (url: string, token: string): Promise<string> => {
  const headers = { authorization: `Bearer ${token}`, connection: 'close' }
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(30_000) })
  const text = await response.text()
  assert.equal(response.status, 200, `${url}: ${text}`)
  return text
}
