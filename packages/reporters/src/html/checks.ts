import { counted } from '@restate-preflight/core'
import { actionText } from '@restate-preflight/core/host'
import {
  isAwaited,
  isIncomplete,
  type PluginReport,
  pluginsOf,
  type Report,
  resultOfCheck,
} from '@restate-preflight/engine'
import { namesIn } from '../node-names.ts'
import { countTexts } from '../summary/plugin-lines.ts'
import { resultMarks } from '../pretty/marks.ts'
import { suitesOf, type TestCase } from '../test-case.ts'
import { glyph, html, prose, section, wideTable, type Markup } from './markup.ts'

const maxRows = 200

/** Checks that could not run, and nodes that could not be reached. */
export const gapsSection = (report: Report): Markup | null => {
  const open = suitesOf(report)
    .flatMap(({ cases }) => cases)
    .filter(({ check }) => isIncomplete(check))
  const { errors } = report
  const name = namesIn(report)
  if (open.length === 0 && errors.length === 0) return null
  return section(
    'gaps',
    'Unknown checks',
    open.length === 0
      ? null
      : wideTable(
          `${counted(open.length, 'check')} could not run completely. Unknown results count neither as passed nor as failed.`,
          ['Check', 'Required', 'Why'],
          open.slice(0, maxRows).map(
            ({ check }) =>
              html`<tr>
                <th scope="row" class="id">${check.id}</th>
                <td class="awaited">${isAwaited(check, report) ? 'yes' : 'no'}</td>
                <td class="text">${prose(check.reason ?? 'no reason given')}</td>
              </tr>`,
          ),
        ),
    errors.length === 0
      ? null
      : wideTable(
          'Connection errors and failed checks.',
          ['Code', 'Where', 'What happened', 'What to do'],
          errors.slice(0, maxRows).map(
            ({ code, target, message, actions = [] }) =>
              html`<tr>
                <th scope="row" class="id">${code}</th>
                <td>${target === null ? '–' : name(target)}</td>
                <td class="text">${prose(message)}</td>
                <td class="text">${prose(actions.map(actionText).join(' '))}</td>
              </tr>`,
          ),
        ),
  )
}

/** All checks by plugin, collapsed. */
export const checksSection = (report: Report): Markup => {
  const suites = new Map(suitesOf(report).map(({ plugin, cases }) => [plugin, cases]))
  const details = pluginsOf(report).map((plugin) => pluginDetails(plugin, suites.get(plugin.name) ?? []))
  return section('checks', 'Checks', details.length === 0 ? html`<p>No check was run.</p>` : details)
}

const pluginDetails = (plugin: PluginReport, cases: readonly TestCase[]): Markup =>
  html`<details>
    <summary>${plugin.name}: ${countTexts(plugin).join(', ')}</summary>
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
