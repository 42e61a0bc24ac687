import assert from 'node:assert/strict'
import { copyFile, mkdtemp, readFile, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import type { Report } from '@restate-preflight/engine'
import type { Kubernetes } from '@restate-preflight/local-cluster/kubernetes'
import { execa } from 'execa'
import { type Fault, startVpn } from './vpn.ts'

const root = join(import.meta.dirname, '../../..')

/** Its collector needs the port-forward to the Admin API. */
const ownPlugin = `import { defineCheck, defineFact, definePlugin } from 'restate-preflight'
export default definePlugin('own', [defineCheck({ id: 'own/rule', should: 'it holds', severity: 'high', settleMs: 0,
  facts: { rows: defineFact('own.rows', ({ http }) => http.sql("SELECT name FROM sys_service WHERE name = 'Counter'")) },
  run: ({ facts, report }) => report('Saw ' + facts.rows[0].name) })])`

/** Follows "Check a cluster in Kubernetes" as a user with the permissions on that page, and breaks its port-forwards. */
export const proveLaptop = async (kubernetes: Kubernetes): Promise<void> => {
  const page = await readFile(join(root, 'docs/how-to/check-a-cluster-in-kubernetes.md'), 'utf8')
  const blocks = Array.from(page.matchAll(/```\w+\n(.*?)```/gs), ([, block = '']) => block.trim())
  const documented = (start: string): string =>
    blocks.find((block) => block.startsWith(start)) ?? assert.fail(`the page has no block "${start}"`)
  const shell = await laptopOf(kubernetes, documented('apiVersion'))
  const check = async (flags = ''): Promise<Report> =>
    JSON.parse((await shell(`${documented('restate-preflight check')} -o json ${flags}`)).stdout) as Report

  await succeeds(shell('restate-preflight wait --for serving -n restate --timeout 2m'))
  const report = await check()
  assert.deepEqual(report.errors, [])
  assert.deepEqual([report.scope?.calls.status, report.scope?.services.status], ['examined', 'examined'])
  assert.deepEqual(
    report.checks.filter(({ outcome }) => outcome === 'unknown'),
    [],
  )
  const shared = report.findings.find(({ check }) => check === 'health/pods-spread')
  assert.equal(shared?.key, kubernetes.nodeName)
  assert.match(await succeeds(shell(shared.actions.at(-1)?.command ?? 'false')), /restate-2 /)

  await succeeds(shell({ input: ownPlugin })("cat > own.mjs && echo 'plugins: [./own.mjs]' > own.yaml"))
  const own = await check('--select own --config own.yaml')
  assert.deepEqual(
    own.findings.map(({ summary }) => summary),
    ['Saw Counter'],
    JSON.stringify(own.checks),
  )

  const registration = await shell('restate-preflight can-i register http://localhost:9 -n restate')
  assert.match(registration.stdout, /No: Restate cannot reach the endpoint/)

  await succeeds(shell(`${documented('kubectl restate-preflight')} --wait 1m`))
  const drain = await shell(documented('restate-preflight can-i').replace('worker-3', kubernetes.nodeName))
  assert.equal(drain.exitCode, 5, drain.all)

  const checkNodes = (flags = '') =>
    check(`--select health/node-alive --select health/metadata-path --confirm off ${flags}`)
  const limitForwardsTo = (pods: readonly string[]) => {
    const patch = JSON.stringify([{ op: 'add', path: '/rules/1/resourceNames', value: pods }])
    return kubernetes.kubectl(
      'patch',
      'role/restate-preflight-user',
      '-n',
      'restate',
      '--type=json',
      '-p',
      patch,
    )
  }
  // The other nodes report restate-2 as alive, which must not be enough to pass.
  await limitForwardsTo(['restate-0', 'restate-1'])
  assertUnknown(await checkNodes(), /lacks the permission .*pods\/portforward/)
  await limitForwardsTo([])

  const { stdout: server } = await shell("kubectl config view -o jsonpath='{.clusters[0].cluster.server}'")
  const through = async (fault: Fault, count: number, flags: string): Promise<Report> => {
    await using relay = await startVpn(server, fault, count)
    const name = '"$(kubectl config view -o jsonpath="{.clusters[0].name}")"'
    await succeeds(
      shell(
        `kubectl config set-cluster ${name} --server ${relay.url} --tls-server-name ${new URL(server).hostname}`,
      ),
    )
    const broken = await checkNodes(flags)
    assert.ok(count === Infinity ? relay.hits > 0 : relay.hits === count, `${relay.hits} hits`)
    return broken
  }
  const cut = await through('cut', 3, '')
  assertAllRead(cut)
  assert.deepEqual(cut.errors, [])
  // Whether a second read gets through depends on which call the stall hits.
  for (const count of [1, Infinity]) {
    const stalled = await through('stall', count, '--rpc-timeout 3s')
    console.log(
      `With ${count === 1 ? 'one stalled port-forward' : 'all port-forwards stalling'}: ${stalled.verdict}`,
    )
    if (stalled.verdict === 'ok') assertAllRead(stalled)
    else assertUnknown(stalled, /port-forward to port 5122 [^"]* stopped responding/)
  }
  console.log(
    'From a laptop, the documented commands work, and a node without a port-forward is unknown, not down.',
  )
}

/** A node that is only reported as alive would be skipped, and not judged. */
const assertAllRead = ({ findings, checks, verdict }: Report): void => {
  assert.deepEqual([findings, verdict], [[], 'ok'])
  for (const id of ['health/node-alive', 'health/metadata-path'])
    assert.equal(checks.find((check) => check.id === id)?.targets.judged, 3, id)
}

const assertUnknown = ({ findings, errors, checks, gate }: Report, cause: RegExp): void => {
  assert.deepEqual(findings, [])
  assert.match(JSON.stringify([errors, checks.flatMap(({ unknown }) => unknown)]), cause)
  assert.equal(gate.exitCode, 3)
}

/** A shell with both programs, and with the kubeconfig of a user who has only these roles. */
const laptopOf = async (kubernetes: Kubernetes, roles: string) => {
  const folder = await mkdtemp(join(kubernetes.folder, 'laptop-'))
  for (const name of ['restate-preflight', 'kubectl-restate_preflight'])
    await symlink(join(root, `packages/cli/bin/${name}.js`), join(folder, name))
  const kubeconfig = join(folder, 'kubeconfig')
  await copyFile(kubernetes.env['KUBECONFIG'] ?? '', kubeconfig)
  const env = { ...kubernetes.env, KUBECONFIG: kubeconfig, PATH: `${folder}:${process.env['PATH']}` }
  const shell = execa({ cwd: folder, env, shell: 'bash', all: true, reject: false, timeout: 180_000 })
  await succeeds(
    shell({ input: roles })(`set -e
      kubectl apply -f -
      kubectl create serviceaccount laptop -n default
      kubectl create rolebinding laptop -n restate --role restate-preflight-user --serviceaccount default:laptop
      kubectl create clusterrolebinding laptop --clusterrole restate-preflight-user --serviceaccount default:laptop
      kubectl config set-credentials laptop --token "$(kubectl create token laptop -n default)"
      kubectl config set-context --current --user laptop`),
  )
  return shell
}

const succeeds = async (running: PromiseLike<{ readonly exitCode?: number; readonly all: string }>) => {
  const { exitCode, all } = await running
  assert.equal(exitCode, 0, all)
  return all
}
