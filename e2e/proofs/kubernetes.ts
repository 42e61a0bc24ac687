/**
 * Proves that the guard of our Helm chart keeps a real Kubernetes from stopping a node that the cluster needs, and never keeps a
 * cluster down. Also follows the how-to guides for Kubernetes. Needs root.
 *
 *   npm run proof -- kubernetes [--short]
 *   npm run proof -- kubernetes --scenario NAME [--scenario NAME]      only these scenarios of kubernetes/days
 *   npm run proof -- kubernetes --shared-account …                     all controllers of Kubernetes use one account
 *
 * The exit code is 2 if a pod stopped unsafely with the guard, and 1 for any other failure.
 */
import { parseArgs } from 'node:util'
import { serveCounter } from '@restate-preflight/local-cluster/harness'
import {
  enterOwnNamespaces,
  restateImage,
  startKubernetes,
  whyNoKubernetes,
} from '@restate-preflight/local-cluster/kubernetes'
import { addImage } from './kubernetes/chart.ts'
import { clearStage } from './kubernetes/days/day.ts'
import { days } from './kubernetes/days/index.ts'
import { announce, guardLog, stageOn } from './kubernetes/stage.ts'
import { proveStops } from './kubernetes/stops.ts'

const {
  short: isShort,
  scenario: named,
  'shared-account': sharesAccount,
} = parseArgs({
  options: {
    short: { type: 'boolean', default: false },
    scenario: { type: 'string', multiple: true },
    'shared-account': { type: 'boolean', default: false },
  },
}).values
const chosen = (named ?? (isShort ? ['hung-nodes', 'lost-features'] : [...days.keys()])).map((name) => {
  const day = days.get(name)
  if (day !== undefined) return { name, day }
  console.error(`Unknown scenario "${name}". Use one of: ${[...days.keys()].join(', ')}`)
  process.exit(1)
})

const obstacle = whyNoKubernetes()
if (obstacle !== undefined) {
  console.error(`Kubernetes cannot run here: ${obstacle}`)
  process.exit(1)
}
await enterOwnNamespaces()

// Connections to pods that are gone would keep the process alive for another half minute.
using _ending = { [Symbol.dispose]: () => void setTimeout(() => process.exit(), 1_000).unref() }
await using kubernetes = await startKubernetes({ hasControllerAccounts: !sharesAccount })
announce(`Kubernetes runs, with its logs in ${kubernetes.folder}`)
const stage = await stageOn(kubernetes)
await using service = await serveCounter()
await kubernetes.expose(Number(new URL(service.uri).port))
await Promise.all([kubernetes.addImage(restateImage('1.8.1')), addImage(stage)])

if (named === undefined) await proveStops(stage, service, isShort)
for (const { name, day } of chosen) {
  await clearStage(stage)
  announce(`Scenario ${name}`)
  try {
    console.log(`  ${await day(stage, service)}`)
  } catch (error) {
    process.exitCode = 1
    console.log('  FAILED:', error instanceof Error ? error.stack : error)
    console.log(await guardLog(stage))
  }
}
announce(process.exitCode === undefined ? 'The proof holds.' : 'The proof has failed.')
