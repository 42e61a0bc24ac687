/** While the guard gets a new certificate, it answers each request, and the token of `serve` stays valid. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:tls'
import { until } from '@restate-preflight/local-cluster/harness'
import { openDashboardWith, tokenOf } from '../chart.ts'
import { seconds } from '../outcome.ts'
import { startRestate } from '../restate.ts'
import { blocksOf, type Stage } from '../stage.ts'
import { assertProtected, type Day, denialOf, installChartWith } from './day.ts'

const values = 'serve.persistence.enabled=false'

/** After `helm install`. */
export const renewedCertificate: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service, 1)
  await installChartWith(stage, values)
  return whileProbing(stage, () => renew(stage))
}

/** As Argo CD does, which renders the chart without access to the cluster, and applies the result at each sync. */
export const appliedTemplate: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service, 1)
  const [commands] = await blocksOf('run-in-kubernetes.md', 'Use Argo CD or helm template')
  const apply = async (more: string): Promise<void> => {
    await stage.shell(`set -o pipefail\nhelm() { command helm "$@" --set ${values}${more}; }\n${commands}`)
    await untilRolledOut(stage)
  }
  await apply('')
  return whileProbing(stage, async () => {
    await apply('')
    // This replaces all pods, which then read the Secrets again.
    await apply(',pods.annotations.revision=second')
  })
}

const renew = async (stage: Stage): Promise<void> => {
  const before = await certificatesOf(stage)
  await stage.shell((await blocksOf('run-in-kubernetes.md', 'Renew the certificate'))[0])
  await untilRolledOut(stage)
  assert.ok(
    before.isDisjointFrom(await certificatesOf(stage)),
    'a replica of the guard has its old certificate',
  )
}

/** The only node may never stop, so the guard itself must deny each dry run. */
const whileProbing = async (stage: Stage, change: () => Promise<void>): Promise<string> => {
  await assertProtected(stage, 'restate-0')
  const token = await tokenOf(stage)
  await openDashboardWith(stage, token)
  const beganMs = performance.now()
  const denials: (string | null)[] = []
  const probe = async () =>
    denials.push(await denialOf(stage, 'delete', 'pod', 'restate-0', '--dry-run=server'))
  let isChanged = false
  const probing = async (): Promise<void> => {
    while (!isChanged) await probe()
  }
  // With two, a request is nearly always on its way.
  await Promise.all([probing(), probing(), change().finally(() => (isChanged = true))])
  await probe()
  const unguarded = denials.filter((denial) => denial === null).length
  assert.equal(unguarded, 0, `${unguarded} of ${denials.length} deletions passed without the guard`)
  assert.ok((await tokenOf(stage)) === token, 'the Secret has another token')
  await openDashboardWith(stage, token)
  return `${denials.length} deletions in ${seconds(performance.now() - beganMs)}, all denied; serve accepts the same token`
}

/** Also waits for the old pods to end. */
const untilRolledOut = async (stage: Stage): Promise<void> => {
  await stage.kubectl('rollout', 'status', 'deployments', '--timeout=5m')
  const terminating = () => stage.kubectl('get', 'pods', '-o', 'jsonpath={..deletionTimestamp}')
  await until('the old pods are gone', async () => (await terminating()) === '', { everyMs: 1_000 })
}

/** The fingerprints of what the replicas of the guard present. */
const certificatesOf = async (stage: Stage): Promise<ReadonlySet<string>> => {
  const selection = ['-l', 'app.kubernetes.io/component=guard', '-o', 'jsonpath={..podIP}']
  const fingerprints = new Set<string>()
  for (const host of (await stage.kubectl('get', 'pods', ...selection)).split(' ')) {
    const socket = connect({ host, port: 9443, rejectUnauthorized: false })
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(30_000) })
    fingerprints.add(socket.getPeerCertificate().fingerprint256)
    socket.destroy()
  }
  return fingerprints
}
