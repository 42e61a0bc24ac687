import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { listen } from './listen.ts'

/** The fields of an alert that are judged. */
interface Alert {
  readonly id: string
  readonly cluster: string
  readonly change: string
}

/** Workers send their alerts about the database under this name. */
const ownName = 'restate-preflight'

/** Starts a webhook that accepts alerts and heartbeats. */
export const startReceiver = async <Received = Alert>() => {
  const alerts: (Alert & Received)[] = []
  const heartbeats: number[] = []
  const server = createServer((request, response) => {
    text(request).then(
      (body) => {
        if (request.url === '/heartbeat') heartbeats.push(Date.now())
        else alerts.push(...(JSON.parse(body) as { readonly alerts: typeof alerts }).alerts)
        response.end()
      },
      // The worker was killed.
      () => response.destroy(),
    )
  })
  const url = `http://${await listen(server)}`
  const different = () => [...new Map(alerts.map((alert) => [alert.id, alert])).values()]
  const opened = () => different().filter(({ change }) => change === 'opened')
  return {
    alerts,
    alertsUrl: `${url}/alerts`,
    heartbeatUrl: `${url}/heartbeat`,
    /** The time of each one. */
    heartbeats,
    /** The number of incidents that were opened for a cluster. A repeat has the same ID, so it does not count. */
    incidentsOf: (cluster: string) => opened().filter((alert) => alert.cluster === cluster).length,
    /** What has happened to the incidents of a cluster, in order. */
    changesOf: (cluster: string) =>
      different()
        .filter((alert) => alert.cluster === cluster)
        .map(({ change }) => change),
    /** The number of alerts about a lost database. */
    outages: () => opened().filter(({ cluster }) => cluster === ownName).length,
    /** The number of alerts that arrived again. */
    repeats: () => alerts.length - different().length,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}
