import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { program, startProgram } from '../../src/program.ts'

export const alertmanager = program('Alertmanager', 'prometheus-alertmanager', 'alertmanager')

/** An alert as Alertmanager lists it and passes it on. */
export interface ManagedAlert {
  readonly labels: Readonly<Record<string, string>>
  readonly annotations: Readonly<Record<string, string>>
}

/** Starts an Alertmanager on loopback that notifies a webhook, with the route in the documentation. */
export const startAlertmanager = async (webhook: string) => {
  const [port] = await findFreePorts(1)
  const running = await startProgram(alertmanager, async (folder) => {
    const config = {
      route: { receiver: 'on-call', group_by: ['incident'], group_wait: '0s', group_interval: '1s' },
      receivers: [{ name: 'on-call', webhook_configs: [{ url: webhook }] }],
    }
    await writeFile(join(folder, 'config.yaml'), JSON.stringify(config))
    return [
      `--config.file=${join(folder, 'config.yaml')}`,
      `--storage.path=${folder}`,
      `--web.listen-address=127.0.0.1:${port}`,
      '--cluster.listen-address=',
    ]
  })
  const url = `http://127.0.0.1:${port}`
  return {
    url,
    /** The alerts that are firing. */
    active: async () => (await (await fetch(`${url}/api/v2/alerts`)).json()) as readonly ManagedAlert[],
    [Symbol.asyncDispose]: running[Symbol.asyncDispose],
  }
}
