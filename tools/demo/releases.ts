import { developerAt, type LocalCluster, serveServices } from '@restate-preflight/local-cluster'
import { service, TerminalError } from '@restatedev/restate-sdk'
import type { Terminal } from './terminal.ts'

const works = async (): Promise<void> => undefined
const serveCart = (handlers: Readonly<Record<string, typeof works>>) =>
  serveServices([service({ name: 'Cart', handlers })])

/** A release that is refused, and one that is rolled back. Afterwards, the calls and deployments are removed again, because their endpoints stop. */
export const showReleases = async (cluster: LocalCluster, terminal: Terminal): Promise<void> => {
  await cluster.provision()
  await cluster.waitUntilServing({ settled: true })
  terminal.showStep(
    'The service Cart has scheduled calls, and its next version removes their handler.',
    'Restate would accept this version. `can-i register` needs only the Admin API to refuse it.',
  )
  const node = cluster.node('n1')
  const developer = developerAt(node)
  await using current = await serveCart({ add: works, expire: works })
  await using incomplete = await serveCart({ add: works })
  const deployments = [await developer.register(current)]
  const calls = await Promise.all(['2d', '4d', '6d'].map((delay) => developer.send('Cart/expire', { delay })))
  const callCart = async (): Promise<void> => {
    for (let count = 0; count < 60; count++) await developer.call('Cart/add').catch(() => undefined)
  }
  await callCart()
  await terminal.type(`restate-preflight can-i register ${incomplete.uri} --admin-url ${node.adminUrl}`, 5)

  terminal.showStep(
    'Another version keeps the handler and is registered, but it fails a third of the calls to Cart/add.',
    'All nodes are healthy. `verify` compares the calls before and after the release, and fails.',
  )
  let count = 0
  const add = async (): Promise<void> => {
    if (++count % 3 === 0) throw new TerminalError("Cannot read properties of undefined (reading 'price')")
  }
  await using broken = await serveCart({ add, expire: works })
  deployments.push(await developer.register(broken))
  await callCart()
  await terminal.type(`restate-preflight verify --admin-url ${node.adminUrl} -o sh=rollback.sh`, 1)

  terminal.showStep('`calls` shows what was counted, for all handlers or for one.')
  await terminal.type(`restate-preflight calls --admin-url ${node.adminUrl}`)
  await terminal.type(`restate-preflight calls Cart/add --admin-url ${node.adminUrl}`)

  terminal.showStep(
    'The script that `verify` has written rolls back.',
    'restate-preflight itself never changes a cluster.',
  )
  await terminal.type('sh rollback.sh')
  await callCart()
  await terminal.type(`restate-preflight verify --admin-url ${node.adminUrl}`)

  for (const call of calls) await developer.admin('PATCH', `/invocations/${call}/kill`)
  for (const deployment of deployments) await developer.remove(deployment)
}
