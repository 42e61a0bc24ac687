import { counted } from '@restate-preflight/core'
import { type PluginReport, pluginsOf, type Report, resultOfCheck } from '@restate-preflight/engine'
import { resultMarks } from '../screen/marks.ts'
import { suitesOf, type TestCase } from '../test-case.ts'
import { glyph, html, prose, section, wideTable, type Markup } from './markup.ts'

const maxRows = 200

/** All checks by plugin, collapsed. */
export const checksSection = (report: Report): Markup => {
  const suites = new Map(suitesOf(report).map(({ plugin, cases }) => [plugin, cases]))
  const details = pluginsOf(report).map((plugin) => pluginDetails(plugin, suites.get(plugin.name) ?? []))
  return section('checks', 'Checks', details.length === 0 ? html`<p>No check was run.</p>` : details)
}

const pluginDetails = (plugin: PluginReport, cases: readonly TestCase[]): Markup =>
  html`<details>
    <summary>${plugin.name}: ${counted(cases.length, 'check')}</summary>
    ${wideTable(
      `Checks of ${plugin.name}`,
      ['Check', 'Result', 'Expected condition'],
      cases.slice(0, maxRows).map(({ check, findings, reason }) => {
        const { glyph: sign, tone, word } = resultMarks[resultOfCheck(check, findings)]
        return html`<tr>
          <th scope="row" class="id">${check.id}</th>
          <td><span class="chip ${tone}">${glyph(sign)} ${word}</span></td>
          <td class="text">
            ${prose(check.summary)}${reason === '' ? null : html`<br /><span class="faint">${prose(reason)}</span>`}
          </td>
        </tr>`
      }),
    )}
  </details>`
