import { counted } from '@restate-preflight/core'
import { actionText } from '@restate-preflight/core/host'
import { type CheckReport, isAwaited, type Report } from '@restate-preflight/engine'
import { nameClusterNodes } from '../node-names.ts'
import { describeError, type Omission } from '../summary/omissions.ts'
import type { Summary } from '../summary/summary.ts'
import { stepList } from './findings.ts'
import { html, type Markup, prose, section, wideTable } from './markup.ts'

const maxRows = 200

/** What the run has left out, the errors that no finding explains, and the checks without a result. */
export const gapsSection = (report: Report, summary: Summary): Markup | null => {
  const { errors, unknown } = summary
  const omissions = summary.omissions.filter(({ isAboutGate }) => isAboutGate !== true)
  if (omissions.length + errors.length + unknown.length === 0) return null
  return section(
    'gaps',
    'Not checked',
    [...errors.map(describeError), ...omissions].map(omissionBlock),
    unknown.length === 0
      ? null
      : html`<details id="unknown">
          <summary>${counted(unknown.length, 'check')} could not run</summary>
          ${checkTable(unknown, report)} ${report.errors.length === 0 ? null : errorTable(report)}
        </details>`,
  )
}

export const omissionBlock = ({ text, details = [], steps = [] }: Omission): Markup =>
  html`<div class="note">
    ${[text, ...details].map((one) => html`<p>${prose(one)}</p>`)} ${stepList(steps)}
  </div>`

const checkTable = (unknown: readonly CheckReport[], report: Report): Markup =>
  wideTable(
    'Unknown results count neither as passed nor as failed.',
    ['Check', 'Required', 'Why'],
    unknown.slice(0, maxRows).map(
      (check) =>
        html`<tr>
          <th scope="row" class="id">${check.id}</th>
          <td class="awaited">${isAwaited(check, report) ? 'yes' : 'no'}</td>
          <td class="text">${prose(check.reason ?? 'no reason given')}</td>
        </tr>`,
    ),
  )

const errorTable = (report: Report): Markup => {
  const name = nameClusterNodes(report)
  return wideTable(
    'Connection errors and failed checks.',
    ['Code', 'Where', 'What happened', 'What to do'],
    report.errors.slice(0, maxRows).map(
      ({ code, target, message, actions = [] }) =>
        html`<tr>
          <th scope="row" class="id">${code}</th>
          <td>${target === null ? '–' : name(target)}</td>
          <td class="text">${prose(message)}</td>
          <td class="text">${prose(actions.map(actionText).join(' '))}</td>
        </tr>`,
    ),
  )
}
