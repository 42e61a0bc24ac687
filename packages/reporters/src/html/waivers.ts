import { formatDate } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { html, prose, section, wideTable, type Markup } from './markup.ts'

const maxRows = 200

/** The accepted problems with their expiry date and state. */
export const waiversSection = ({ waivers }: Report): Markup | null =>
  waivers === null || waivers.entries.length === 0
    ? null
    : section(
        'waivers',
        'Waivers',
        wideTable(
          `Accepted findings from ${waivers.file}`,
          ['Waiver', 'State', 'Check', 'Until', 'Why'],
          waivers.entries.slice(0, maxRows).map(
            ({ id, state, because, check, expiresAt, reason }) =>
              html`<tr>
                <th scope="row">${id}</th>
                <td>${state}</td>
                <td class="id">${check}</td>
                <td>${formatDate(expiresAt)}</td>
                <td class="text">${prose(reason)}<br /><span class="faint">${prose(because)}</span></td>
              </tr>`,
          ),
        ),
      )
