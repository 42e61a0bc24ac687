import type { LogsReport, NodeReport, PartitionsReport, Report } from '@restate-preflight/engine'
import { counted } from '@restate-preflight/core'
import { namesOf, sortedByName } from '../node-names.ts'
import { listed } from '../screen/layout.ts'
import { glyph, html, nodeRows, section, type Markup } from './markup.ts'

const maxRows = 200
const maxIds = 100

/** The number of partitions with and without a leader, and the number of leaders on each node. */
export const partitionsSection = ({ cluster }: Report): Markup | null => {
  const { partitions, logs, nodes } = cluster
  if (partitions === null && logs === null) return null
  const placed = nodes.filter((node) => node.partitions !== null || node.logs !== null)
  return section(
    'partitions',
    'Partitions and logs',
    partitions === null ? null : partitionLines(partitions, cluster.impact.stoppedPartitions),
    logs === null ? null : logLines(logs),
    placed.length === 0 ? null : placementTable(sortedByName(placed)),
  )
}

const line = (good: boolean, text: string): Markup =>
  html`<p><span class="${good ? 'good' : 'bad'}">${glyph(good ? '✓' : '✗')}</span> ${text}</p>`

const ids = (title: string, list: readonly number[]): Markup | null =>
  list.length === 0 ? null : html`<p class="faint">${title}: ${listed(list.map(String), maxIds)}</p>`

const partitionLines = (partitions: PartitionsReport, stopped: number): Markup => {
  const { count, led, leaderless, reconfiguring, unplaced, replication } = partitions
  const state =
    stopped > 0
      ? `${count - stopped} working`
      : led === null
        ? 'leaders unknown because no admin node reports them'
        : led === count
          ? 'all with a leader'
          : `${led} with a leader`
  return html`${line(stopped === 0 && led === count && unplaced.length === 0, `${counted(count, 'partition')}, ${state}; replication ${replication ?? 'on all nodes'}`)}
  ${ids('Without a leader', leaderless)}${ids('Without a replica set', unplaced)}${ids('With a changing replica set', reconfiguring)}`
}

const logLines = ({ count, provider, replication, nodesets, withoutWriteQuorum }: LogsReport): Markup => {
  const sizes = nodesets.length === 0 ? '' : `; nodesets of ${nodesets.map(({ size }) => size).join(', ')}`
  const closed = withoutWriteQuorum.length
  return html`${line(closed === 0, `${counted(count, 'log')}, ${closed === 0 ? 'all writable' : `${closed} without a write quorum`}; ${provider} ${replication ?? ''}${sizes}`)}
  ${ids('Without a write quorum', withoutWriteQuorum)}`
}

const placementTable = (nodes: readonly NodeReport[]): Markup => {
  const most = Math.max(
    1,
    ...nodes.map(({ partitions }) => (partitions?.leads ?? 0) + (partitions?.follows ?? 0)),
  )
  const left = nodes.length - maxRows
  const name = namesOf(nodes)
  return nodeRows(
    `Partitions, nodesets and sequencers by node${left > 0 ? `; ${left} more nodes are not shown` : ''}. Each bar begins with the leaders, and ends with the followers.`,
    ['Node', 'Partitions', 'Leads', 'Follows', 'In nodesets', 'Sequencers'],
    nodes.slice(0, maxRows).map(({ id, partitions, logs }) => {
      const width = (count: number) => ((100 * count) / most).toFixed(2)
      const leads = partitions?.leads ?? 0
      return html`<tr>
        <th scope="row">${name(id)}</th>
        <td>
          <span class="bar" aria-hidden="true"
            ><svg viewBox="0 0 100 1" preserveAspectRatio="none">
              <rect class="leads" width="${width(leads)}" height="1" />
              <rect
                class="follows"
                x="${width(leads)}"
                width="${width(partitions?.follows ?? 0)}"
                height="1"
              /></svg
          ></span>
        </td>
        <td>${partitions?.leads ?? '–'}</td>
        <td>${partitions?.follows ?? '–'}</td>
        <td>${logs?.nodesets ?? '–'}</td>
        <td>${logs?.sequencers ?? '–'}</td>
      </tr>`
    }),
  )
}
