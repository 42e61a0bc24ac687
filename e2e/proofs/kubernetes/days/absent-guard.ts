import assert from 'node:assert/strict'
import { execa } from 'execa'
import { startRestate } from '../restate.ts'
import { namespace, type Stage } from '../stage.ts'
import { type Day, denialOf, guardOnly, installChartWith } from './day.ts'

/** A guard that has never run blocks nothing, and one that has run does not block the deletion of its namespace. */
export const absentGuard: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service, 1)
  await assert.rejects(installChartWith(stage, `${guardOnly},image.tag=wrong --timeout=10s`))
  await stage.kubectl('get', 'validatingwebhookconfiguration', `restate-preflight.${namespace}`)
  assert.equal(await denialOf(stage, 'delete', 'pod', 'restate-0', '--dry-run=server'), null)
  await stage.kubectl(
    'drain',
    stage.kubernetes.nodeName,
    '--dry-run=server',
    '--force',
    '--delete-emptydir-data',
    '--pod-selector=app=restate',
  )

  await stage.shell(
    `helm upgrade restate-preflight charts/restate-preflight -n ${namespace} --wait --reuse-values --set image.tag=`,
  )
  assert.match((await denialOf(stage, 'delete', 'pod', 'restate-0', '--dry-run=server')) ?? '', /singleNode/)

  // Otherwise, the guard could answer in its last seconds.
  await stage.kubectl('scale', 'deployment/restate-preflight-guard', '--replicas=0')
  await stage.kubectl(
    'wait',
    'pods',
    '-l',
    'app.kubernetes.io/component=guard',
    '--for=delete',
    '--timeout=2m',
  )
  assert.match(await deleteCollection(stage), /failed calling webhook/)
  const startedMs = Date.now()
  await stage.kubectl('delete', 'namespace', namespace, '--timeout=2m')
  return `The namespace was deleted in ${Math.round((Date.now() - startedMs) / 1_000)} s.`
}

/** Sends the request of the namespace controller as a user, and returns the error. */
const deleteCollection = async ({ kubernetes }: Stage): Promise<string> => {
  const url = `/api/v1/namespaces/${namespace}/pods?labelSelector=app%3Drestate&dryRun=All`
  const { stderr } = await execa({
    env: kubernetes.env,
    reject: false,
    timeout: 60_000,
  })`kubectl delete --raw ${url}`
  return stderr
}
