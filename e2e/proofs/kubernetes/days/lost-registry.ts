import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { Report } from '@restate-preflight/engine'
import { deleteMetadata, until } from '@restate-preflight/local-cluster/harness'
import { startRestate } from '../restate.ts'
import { namespace } from '../stage.ts'
import { type Day, untilServing } from './day.ts'

/** The printed repair of a deleted schema_registry works through `kubectl exec`, and is refused the second time. */
export const lostRegistry: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service, 1)
  // With a second version, the repair needs more than one write.
  await stage.kubectl(
    'exec',
    'restate-0',
    '--',
    'restatectl',
    'metadata',
    'patch',
    '-k',
    'schema_registry',
    '-p',
    '[]',
  )
  await stage.preflight('wait', '--for', 'consistency/cache-matches-store')
  const forwarding = stage.shell(`exec kubectl -n ${namespace} port-forward restate-0 15122:5122`)
  try {
    await once(forwarding.stdout, 'data', { signal: AbortSignal.timeout(30_000) })
    await deleteMetadata('http://127.0.0.1:15122', 'schema_registry')
  } finally {
    forwarding.kill()
    await forwarding.catch(() => undefined)
  }

  let repair = ''
  // A repair is withheld while a node has just started.
  await until('a repair is printed', async () => {
    const { stdout } = await stage.shell(
      `restate-preflight check consistency -n ${namespace} -o json || true`,
    )
    const steps = (JSON.parse(stdout) as Report).findings.flatMap(({ actions }) => actions)
    repair = steps.find(({ command }) => command?.includes('metadata put'))?.command ?? ''
    return repair !== ''
  })
  assert.match(repair, /kubectl exec -i .* restate-0 -- sh /)
  await stage.shell(repair)
  await assert.rejects(stage.shell(repair), /Version mismatch/)
  await stage.shell(`restate-preflight check consistency -n ${namespace}`)
  await stage.kubectl('delete', 'pod', 'restate-0', '--grace-period=1')
  await untilServing(['restate-0'])
  return 'The service answers after the repair and a restart.'
}
