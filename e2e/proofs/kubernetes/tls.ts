import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Report } from '@restate-preflight/engine'
import { createAuthority } from '@restate-preflight/local-cluster'
import { blocksOf, namespace, podNames, type Stage } from './stage.ts'

/** Lets the nodes require client certificates, and follows what both guides for Kubernetes say about TLS. Needs Restate 1.8. */
export const requireTls = async (stage: Stage): Promise<void> => {
  const authority = createAuthority()
  const hosts = ['restate-cluster', ...podNames.map((pod) => `${pod}.restate-cluster`)]
  const [node, client] = [authority.issue({ name: 'node', hosts }), authority.issue({ name: 'preflight' })]
  const [createSecret, values = ''] = await blocksOf('run-in-kubernetes.md', 'If the nodes use TLS')
  const files = {
    'ca.crt': authority.cert,
    'tls.crt': client.cert,
    'tls.key': client.key,
    'tls.yaml': values,
  }
  for (const [name, text] of Object.entries(files)) await writeFile(join(stage.cwd, name), text)
  await stage.kubernetes.apply([
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'fabric', namespace },
      stringData: { ca: authority.cert, ...node },
    },
  ])
  for (const mode of ['allow', 'prefer', 'require']) await rollOut(stage, mode)

  const flags = `-n ${namespace} --tls-ca ca.crt --tls-cert tls.crt --tls-key tls.key`
  await stage.shell(`restate-preflight can-i stop restate-0 ${flags} --wait 5m`)
  const check = async (given: string): Promise<Report> =>
    JSON.parse((await stage.shell(`restate-preflight check ${given} -o json || true`)).stdout) as Report
  const { errors, checks, scope } = await check(flags)
  assert.deepEqual([errors, checks.filter(({ outcome }) => outcome === 'unknown')], [[], []])
  assert.deepEqual([scope?.calls.status, scope?.services.status], ['examined', 'examined'])
  const refused = await check(`-n ${namespace} --tls-ca ca.crt`)
  assert.deepEqual([refused.gate.exitCode, refused.errors[0]?.code.slice(0, 4)], [3, 'RP22'])

  const [install] = await blocksOf('run-in-kubernetes.md', 'Install the chart')
  await stage.shell(`${createSecret}${install.trim()} --values tls.yaml --set serve.enabled=false`)
  const [dryRun] = await blocksOf('run-in-kubernetes.md', 'Try the guard')
  assert.match((await stage.shell(dryRun)).all, /restate-preflight allows this/)
}

/** Nodes in neighboring modes can connect to each other. */
const rollOut = async (stage: Stage, mode: string): Promise<void> => {
  const scheme = mode === 'allow' ? 'http' : 'https'
  const env = Object.entries({
    RESTATE_ADVERTISED_ADDRESS: `${scheme}://$(RESTATE_NODE_NAME).restate-cluster:5122`,
    RESTATE_METADATA_CLIENT__ADDRESSES: `["${scheme}://restate-cluster:5122"]`,
    RESTATE_TLS__MODE: mode,
    RESTATE_TLS__CA_FILES: '["/fabric/ca"]',
    RESTATE_TLS__CERT_FILE: '/fabric/cert',
    RESTATE_TLS__KEY_FILE: '/fabric/key',
    RESTATE_TLS__REQUIRE_CLIENT_AUTH: String(mode === 'require'),
    RESTATE_TLS__ALLOWED_SUBJECT_NAMES: '["*"]',
  }).map(([name, value]) => ({ name, value }))
  // A patch also sets the order, and the address refers to the name.
  const ordered = [{ name: 'RESTATE_NODE_NAME' }, ...env]
  const pod = {
    containers: [{ name: 'restate', env: ordered, volumeMounts: [{ name: 'fabric', mountPath: '/fabric' }] }],
    volumes: [{ name: 'fabric', secret: { secretName: 'fabric' } }],
  }
  const spec = { template: { spec: pod }, updateStrategy: { rollingUpdate: { partition: 0 } } }
  await stage.kubectl('patch', 'statefulset/restate', '--patch', JSON.stringify({ spec }))
  await stage.kubectl('rollout', 'status', 'statefulset/restate', '--timeout=5m')
}
