import { counted, type NameOf } from '@restate-preflight/core'
import type { NodeReport, Report, StatusReport } from '@restate-preflight/engine'
import { namesOf, sortedByName } from '../node-names.ts'
import { age, nodeMark, nodeWord } from '../pretty/nodes.ts'
import { glyph, html, nodeRows, prose, section, type Markup } from './markup.ts'

const maxTiles = 500
const maxRows = 200

/** A tile and a row for each node. */
export const nodesSection = ({ cluster }: Report): Markup | null => {
  const nodes = sortedByName(cluster.nodes)
  if (nodes.length === 0) return null
  const left = nodes.length - maxRows
  const name = namesOf(nodes)
  return section(
    'nodes',
    'Nodes',
    html`<figure>
      <figcaption class="faint">${stateCounts(nodes)}</figcaption>
      <ul class="strip">
        ${nodes
          .slice(0, maxTiles)
          .map(
            (node) =>
              html`<li class="${nodeMark(node).tone}">
                ${glyph(nodeMark(node).glyph)} ${name(node.id)}<span class="hidden">, ${nodeWord(node)}</span>
              </li>`,
          )}
      </ul>
    </figure>`,
    nodeRows(
      `State of each node${left > 0 ? `; ${counted(left, 'more node')} are not shown` : ''}.`,
      ['Node', 'State', 'Up', 'Version', 'Admin', 'Worker', 'Log server', 'Metadata', 'Address'],
      selectNodes(nodes, maxRows).map((node) => row(node, name)),
    ),
  )
}

const maxShortRows = 9

/** Nodes have the same order on every page. If they do not all fit, serving ones are left out first. */
const selectNodes = (nodes: readonly NodeReport[], limit: number): readonly NodeReport[] =>
  sortedByName(
    sortedByName(nodes)
      .toSorted((a, b) => Number(a.state === 'serving') - Number(b.state === 'serving'))
      .slice(0, limit),
  )

/** The state of some nodes, with their part in the metadata store. */
export const nodeTable = ({ cluster: { nodes, metadata } }: StatusReport): Markup | null => {
  if (nodes.length === 0) return null
  const name = namesOf(nodes)
  const ordered = sortedByName(nodes).toSorted(
    (a, b) => Number(a.state === 'serving') - Number(b.state === 'serving'),
  )
  const partOf = (id: string): string => {
    if (metadata === null || !metadata.members.includes(id)) return '–'
    return metadata.missing.includes(id) ? 'missing' : metadata.leader === id ? 'leader' : 'member'
  }
  return nodeRows(
    `Nodes: ${stateCounts(ordered)}${nodes.length > maxShortRows ? `. ${maxShortRows} are shown.` : ''}`,
    ['Node', 'State', 'Metadata', 'Up', 'Version'],
    selectNodes(nodes, maxShortRows).map(
      (node) =>
        html`<tr>
          <th scope="row">${name(node.id)}</th>
          <td>
            <span class="chip ${nodeMark(node).tone}">${glyph(nodeMark(node).glyph)} ${nodeWord(node)}</span>
          </td>
          <td>${partOf(node.id)}</td>
          <td>${age(node.ageSeconds)}</td>
          <td>${node.version ?? '–'}</td>
        </tr>`,
    ),
  )
}

const stateCounts = (nodes: readonly NodeReport[]): string =>
  [...Map.groupBy(nodes, nodeWord)].map(([state, own]) => `${own.length} ${state}`).join(', ')

const row = (node: NodeReport, name: NameOf): Markup => {
  const { id, generation, state, because, ageSeconds, version, roleStatuses, address } = node
  const { glyph: sign, tone } = nodeMark(node)
  const statuses = [
    roleStatuses?.admin,
    roleStatuses?.worker,
    roleStatuses?.logServer,
    roleStatuses?.metadataServer,
  ]
  return html`<tr>
    <th scope="row">${name(generation === null ? id : `${id}:${generation}`)}</th>
    <td class="${state === 'serving' ? '' : 'text'}">
      <span class="chip ${tone}">${glyph(sign)} ${nodeWord(node)}</span
      >${state === 'serving' || because === '' ? null : html`<br /><span class="faint">${prose(because)}</span>`}
    </td>
    <td>${age(ageSeconds)}</td>
    <td>${version ?? '–'}</td>
    ${statuses.map((status) => html`<td>${status ?? '–'}</td>`)}
    <td>${address}</td>
  </tr>`
}
