import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type LocalCluster, serveServices } from '@restate-preflight/local-cluster'
import { type Caller, openShop } from '@restate-preflight/local-cluster/harness'
import { service } from '@restatedev/restate-sdk'
import { dim, say, type Terminal } from './terminal.ts'

const root = join(import.meta.dirname, '../..')

/** Git ignores this folder. */
export const reportFile: string = join(root, 'tmp/demo-report.html')

/** A gate, a team's rule and an audit. Afterwards, n3 is dead, and the shop runs until `resources` is disposed. */
export const showThreeUses = async (
  cluster: LocalCluster,
  terminal: Terminal,
  resources: AsyncDisposableStack,
): Promise<void> => {
  const { address, adminUrl } = cluster.node('n1')
  const gate = `restate-preflight gate pre-deploy -s ${address} -- ./deploy.sh`

  terminal.showStep('Three nodes run, but the cluster is not provisioned.', 'The report shows the command.')
  await terminal.type(`restate-preflight check -q -s ${cluster.addresses.join(',')}`, 1)

  terminal.showStep(
    'A gate in CI: the cluster works, so the deployment runs.',
    'First, the demo provisions the cluster, and sends calls to a service …',
  )
  await cluster.provision()
  await cluster.waitUntilServing({ settled: true })
  const shop = resources.use(openShop(cluster.node('n1'), [createPayments(false)]))
  await shop.release()
  const caller = shop.keepCalling(250)
  const next = await shop.serve()
  const hidden = resources.use(await serveServices([createPayments(true)]))
  const restate = `RESTATE_ADMIN_URL=${adminUrl} restate --yes`
  const deploy = `#!/bin/sh\n${restate} deployments register ${next.uri} > deploy.log 2>&1 && echo 'Deployed the next version of Cart and Payments.'\n`
  await writeFile(join(terminal.folder, 'deploy.sh'), deploy, { mode: 0o755 })
  await terminal.type(gate)

  terminal.showStep(
    "A team's own rule stops the gate.",
    'The rule is docs/examples/private-payments.ts. This configuration is found automatically:',
  )
  await copyFile(join(root, 'docs/examples/private-payments.ts'), join(terminal.folder, 'rules.ts'))
  await writeFile(join(terminal.folder, 'restate-preflight.config.yaml'), configuration)
  await terminal.type('cat restate-preflight.config.yaml')
  await terminal.type(gate, 1)
  await terminal.capture(`${restate} services config patch Payments --public false`)
  await terminal.capture(`${restate} deployments register ${hidden.uri}`)
  say(dim('\n   The demo runs that command, and releases Payments with ingressPrivate.'))

  await showAudit(cluster, terminal, caller)

  terminal.showStep('A node is killed, and the gate refuses to deploy.')
  await cluster.node('n3').kill()
  await cluster.waitUntilServing({ settled: false, nodes: ['n1', 'n2'] })
  await terminal.type(gate.replace(' -- ', ' -o html=report.html -- '), 1)
  await mkdir(dirname(reportFile), { recursive: true })
  await copyFile(join(terminal.folder, 'report.html'), reportFile)
}

const createPayments = (isPrivate: boolean) =>
  service({
    name: 'Payments',
    handlers: { charge: async () => undefined },
    options: isPrivate ? { ingressPrivate: true } : {},
  })

const configuration = `plugins: [./rules.ts]
`

const showAudit = async (cluster: LocalCluster, terminal: Terminal, { calls }: Caller): Promise<void> => {
  const audit = `restate-preflight check audit --record -s ${cluster.node('n1').address}`
  terminal.showStep(
    'An audit finds damaged metadata while all calls still succeed.',
    'The demo deletes schema_registry from the store, so a restart would lose all services.',
  )
  const before = { ...calls }
  // The repair needs all nodes to have the release of the last step.
  await terminal.capture(
    `restate-preflight wait --for consistency/cache-matches-store -s ${cluster.node('n1').address}`,
  )
  await cluster.deleteMetadata('schema_registry')
  await terminal.type(`${audit} -o pretty -o json=audit.json`, 1)
  say(dim('\n   The demo runs the printed repair. restate-preflight itself never changes a cluster.'))
  await terminal.capture(await findRepair(join(terminal.folder, 'audit.json')))
  await terminal.type(`${audit} -q`)
  await terminal.type(`restate-preflight history -s ${cluster.node('n1').address}`)
  say(
    dim(
      `\n   Meanwhile, ${calls.succeeded - before.succeeded} calls succeeded, and ${calls.failed - before.failed} failed.`,
    ),
  )
}

interface Findings {
  readonly findings: readonly { readonly actions: readonly { readonly command?: string }[] }[]
}

const findRepair = async (file: string): Promise<string> => {
  const { findings } = JSON.parse(await readFile(file, 'utf8')) as Findings
  const repair = findings[0]?.actions.find(({ command }) => command?.includes('metadata put'))?.command
  if (repair === undefined) throw new Error('the audit printed no repair')
  return repair
}
