import { counted } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'
import type { ServiceReport, StatusReport } from '@restate-preflight/engine'
import { serviceTable } from './calls.ts'
import { html, type Markup, section, wideTable } from './markup.ts'

/** A row for each registered service, with its calls. Null if services were not read, or if there are none. */
export const registeredSection = ({
  cluster: { services },
}: Pick<StatusReport, 'cluster'>): Markup | null => {
  if (services === undefined || services.count === 0) return null
  const { count, calls, listed, traffic } = services
  if (traffic !== undefined)
    return section(
      'registered',
      'Services',
      serviceTable(traffic, count, () => null),
    )
  const shown = listed.length < count ? ` The first ${listed.length} are shown.` : ''
  return section(
    'registered',
    'Services',
    wideTable(
      `This report has only the open calls. ${counted(count, 'service')} with ${counted(calls.waiting, 'waiting call')}, most waiting calls first.${shown}`,
      ['Service', 'Waiting', 'Longest wait', 'Paused', 'Running', 'Sleeping', 'Latest deployment'],
      listed.map(row),
    ),
  )
}

const row = ({ name, deployment, calls }: ServiceReport): Markup =>
  html`<tr>
    <th scope="row">${name}</th>
    <td data-label="waiting">${calls.waiting}</td>
    <td data-label="longest wait">${waitText(calls.longestWaitSeconds)}</td>
    <td data-label="paused" class="${calls.paused === 0 ? '' : 'warning'}">${calls.paused}</td>
    <td data-label="running">${calls.running}</td>
    <td data-label="sleeping">${calls.sleeping}</td>
    <td><code>${deployment}</code></td>
  </tr>`

const waitText = (seconds: number | null): string => (seconds === null ? '' : elapsed(seconds * 1_000))
