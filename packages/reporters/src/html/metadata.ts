import { counted } from '@restate-preflight/core'
import { formatUtcSecond } from '@restate-preflight/core/host'
import type { Member } from '@restate-preflight/core/model'
import type {
  MetadataServiceReport,
  MetadataStoreReport,
  NodeReport,
  Report,
} from '@restate-preflight/engine'
import { memberColumns, memberMarks } from '../members.ts'
import { namesOf, sortedByName } from '../node-names.ts'
import { listed } from '../screen/layout.ts'
import { severityMarks } from '../screen/marks.ts'
import { isUncheckedMember, quorumTexts } from '../quorum.ts'
import { findStoreFindings, markStore } from '../store-findings.ts'
import { glyph, html, nodeRows, prose, section, type Markup } from './markup.ts'

const maxRows = 200

/** The findings about the store, its Raft group and members, its changes, and the versions in the cache of each node. */
export const metadataSection = (report: Report): Markup | null => {
  const { cluster } = report
  const cached = cluster.nodes.filter(({ cachedVersions }) => cachedVersions !== null)
  if (cached.length === 0 && cluster.metadata === null) return null
  return section(
    'metadata',
    'Metadata',
    findStoreFindings(report)
      .slice(0, maxRows)
      .map(({ severity, summary }) => {
        const mark = severityMarks[severity]
        return html`<p><span class="${mark.tone}">${glyph(mark.glyph)}</span> ${prose(summary)}</p>`
      }),
    cluster.metadata === null ? null : raft(cluster.metadata, report),
    memberTable(cluster.store?.members ?? []),
    cluster.store?.changes === undefined ? null : changeList(cluster.store.changes),
    cached.length === 0 ? null : versionMatrix(sortedByName(cluster.nodes)),
  )
}

/** The figures of each member; null if they were not read. */
export const memberTable = (members: readonly Member[]): Markup | null => {
  const rows = members.map((member) => {
    const mark = memberMarks[member.state]
    return html`<tr>
      <th scope="row"><span class="${mark.tone}">${glyph(mark.glyph)}</span> ${member.node}</th>
      ${memberColumns.slice(1).map(({ text }) => html`<td>${text(member)}</td>`)}
    </tr>`
  })
  const head = memberColumns.map(({ title }) => title)
  return rows.length === 0 ? null : nodeRows('Measured by each node. A dash means unknown.', head, rows)
}

const changeList = ({ listed: changes, omitted }: NonNullable<MetadataStoreReport['changes']>): Markup =>
  changes.length === 0
    ? html`<p class="note">No change was recorded since the previous run of this profile.</p>`
    : html`<div class="note">
        <p class="faint">
          Changes since the previous run of this
          profile${omitted === 0 ? '' : `, without the first ${omitted}`}:
        </p>
        <ul>
          ${changes.map(({ at, text }) => html`<li>${text} <span class="faint">${formatUtcSecond(at)}</span></li>`)}
        </ul>
      </div>`

const parts = {
  nodesConfiguration: 'Nodes',
  partitionTable: 'Partition table',
  logs: 'Logs',
  schema: 'Schema',
} as const
const partNames = ['nodesConfiguration', 'partitionTable', 'logs', 'schema'] as const

const versionMatrix = (nodes: readonly NodeReport[]): Markup => {
  const newest = new Map(
    partNames.map((part) => [part, Math.max(...nodes.map((node) => node.cachedVersions?.[part] ?? 0))]),
  )
  const left = nodes.length - maxRows
  const name = namesOf(nodes)
  return nodeRows(
    `Versions in the cache of each node, and how far each one is behind the newest version${left > 0 ? `; ${counted(left, 'more node')} are not shown` : ''}.`,
    ['Node', ...partNames.map((part) => parts[part])],
    nodes.slice(0, maxRows).map(
      ({ id, cachedVersions }) =>
        html`<tr>
          <th scope="row">${name(id)}</th>
          ${partNames.map((part) =>
            cachedVersions === null
              ? html`<td class="faint">unknown</td>`
              : versionCell(cachedVersions[part], newest.get(part) ?? 0),
          )}
        </tr>`,
    ),
  )
}

const versionCell = (version: number, newest: number): Markup =>
  version >= newest
    ? html`<td class="newest">${version}</td>`
    : html`<td class="behind">${version} <span>(${newest - version} behind)</span></td>`

const raft = (service: MetadataServiceReport, report: Report): Markup => {
  const { missing, servers } = service
  const { reached } = service.quorum
  const ofQuorum = missing.length === 0 ? memberMarks.sound : memberMarks.weak
  const mark = markStore(reached ? ofQuorum : memberMarks.down, report)
  const text = [
    ...quorumTexts(service),
    ...(missing.length === 0 ? [] : [`missing ${listed(missing)}`]),
  ].join('; ')
  return html`<p>
      <span class="${mark.tone}">${glyph(mark.glyph)}</span>
      ${text}
    </p>
    ${nodeRows(
      'Status as reported by each metadata server. It can be up to 5 s old.',
      ['Server', 'Status', 'Leader', 'Term', 'Applied', 'Committed', 'Snapshot'],
      servers.slice(0, maxRows).map((server) => {
        const { node, status, leader: own, term: ownTerm, applied, committed, snapshotIndex } = server
        return html`<tr>
          <th scope="row">${node}</th>
          ${[status ?? (isUncheckedMember(service, server) ? 'not checked' : 'no answer'), own, ownTerm, applied, committed, snapshotIndex].map((value) => html`<td>${value ?? '–'}</td>`)}
        </tr>`
      }),
    )}`
}
