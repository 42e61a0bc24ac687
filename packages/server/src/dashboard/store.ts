import { counted, hasExternalMetadataStore, list } from '@restate-preflight/core'
import { bytesText, capitalized, percent } from '@restate-preflight/core/host'
import type { Member } from '@restate-preflight/core/model'
import type { HistoryReport, MetadataStoreReport, Report } from '@restate-preflight/engine'
import {
  findingCard,
  findStoreFindings,
  forecastText,
  hero,
  html,
  type Markup,
  markStore,
  memberTable,
  printable,
  section,
  unlistedText,
  versionsText,
  wideTable,
  withNamedServers,
} from '@restate-preflight/reporters/page'
import type { StorePast } from '../store-past.ts'
import type { ClusterSummary } from '../summary.ts'
import { type DashboardPage, type StatusTone, wayBack } from './document.ts'
import { eventId } from './events.ts'
import { checkedAt } from './overview.ts'
import { runbookPath } from '../paths.ts'
import { periodLinks, timeElement } from './time.ts'
import { comparedTrends } from './trends.ts'

interface StorePage {
  readonly report: Report | null
  readonly summary: ClusterSummary
  /** Null if the history cannot be read. */
  readonly past: StorePast | null
  /** The time that the plots and the changes cover. */
  readonly periodMs: number
}

/** The metadata store of a cluster: its members and keys, their figures over time, and what has changed. */
export const storePage = (input: StorePage): DashboardPage => {
  const { report: last, summary, past, periodMs } = printable(input)
  const report = last === null || summary.outdated ? null : withNamedServers(last)
  const { store = null, metadata = null, nodes = [] } = report?.cluster ?? {}
  const [tone, answer] = verdictOn(report)
  const isExternal = metadata === null && hasExternalMetadataStore({ nodes })
  const effect = isExternal
    ? 'It is outside of the cluster. This page shows what the nodes measure as its clients.'
    : ''
  const facts = [
    metadata && counted(metadata.members.length, 'voter'),
    metadata?.leader == null ? null : `leader ${metadata.leader}`,
    checkedAt(summary),
  ]
  return {
    title: `${summary.title}: ${answer}`,
    tone,
    cluster: input.summary.name,
    isUnchecked: last === null,
    main: html`${wayBack(summary)}
    ${hero({ tone, glyph: glyphs[tone] }, { answer: capitalized(answer), effect }, facts)}
    ${report && findingsSection(report, summary.name)} ${membersSection(store?.members ?? [], isExternal)}
    ${past && changesSection(past.changes)} ${store && keysSection(store, past)}
    ${plotsSection(past, periodMs)}`,
  }
}

const glyphs: Readonly<Record<StatusTone, string>> = { good: '✓', notice: '?', warning: '▲', bad: '✗' }

const verdictOn = (report: Report | null): readonly [StatusTone, string] => {
  const { store, metadata, outages = [] } = report?.cluster ?? {}
  const outage = outages.find(({ kind }) => kind === 'metadata' || kind === 'cluster')
  if (outage !== undefined) return ['bad', outage.problem]
  if (report?.cluster.lifecycle.state === 'no-contact')
    return ['bad', 'no node answers, so the state of the metadata store is not known']
  const [worst] = findStoreFindings(report ?? {})
  const { tone } = markStore({ tone: 'good', glyph: '✓' }, report ?? {})
  if (worst !== undefined && tone === 'bad') return [tone, worst.summary]
  if (store?.nodes.some(({ read }) => read.version !== null) !== true)
    return ['notice', 'the state of the metadata store is not known']
  if (store.weakness != null) return ['warning', `the metadata store works, but ${store.weakness}`]
  if (metadata?.missing.length)
    return ['warning', `the metadata store works, but without ${list(metadata.missing)}`]
  return worst !== undefined
    ? ['warning', 'the metadata store answers, with findings']
    : ['good', `the metadata store ${metadata == null ? 'answers' : 'works'}`]
}

const findingsSection = (report: Report, cluster: string): Markup | null => {
  const cards = findStoreFindings(report).map((finding) =>
    findingCard(finding, report, { runbookOf: (one) => runbookPath(cluster, one), isCollapsed: true }),
  )
  return cards.length === 0 ? null : section('findings', 'Findings', cards)
}

const membersSection = (members: readonly Member[], isExternal: boolean): Markup | null => {
  const table = memberTable(members)
  return table && section('members', isExternal ? 'Clients' : 'Members', table)
}

const plotsSection = (past: StorePast | null, periodMs: number): Markup =>
  section(
    'plots',
    'Trends',
    html`<div class="ends">
      ${periodLinks(['1h', '24h', '7d', '30d'], periodMs, '#plots')}
      <p class="faint">Dashed lines mark a new leader.</p>
    </div>`,
    past === null || past.plots.length === 0
      ? html`<p class="note">
          ${past === null ? 'The history is not available.' : 'Nothing was recorded in this time.'}
        </p>`
      : comparedTrends(past.plots, past.leaders, past.outages),
  )

const keysSection = (
  { keys = [], limitBytes = null, limitNote = '' }: MetadataStoreReport,
  past: StorePast | null,
): Markup | null => {
  const shareOf = (bytes: number): Markup | string =>
    limitBytes === null
      ? '–'
      : html`${percent(bytes / limitBytes)}%
          <meter value="${bytes / limitBytes}" high="0.8" aria-hidden="true"></meter>`
  const rows = keys.map(
    ({ key, version, bytes }) =>
      html`<tr>
        <th scope="row">${key}</th>
        <td>${version ?? '–'}</td>
        <td>${bytesText(bytes)}</td>
        <td>${shareOf(bytes)}</td>
      </tr>`,
  )
  const limit =
    limitBytes === null
      ? 'The nodes do not report their limit.'
      : `The limit of a value is ${bytesText(limitBytes)}. ${limitNote}`
  return rows.length === 0
    ? null
    : section(
        'keys',
        'Largest keys',
        wideTable(limit, ['Key', 'Version', 'Size', 'Of the limit'], rows),
        past?.forecast === undefined
          ? null
          : html`<p>Forecast for the ${forecastText(past.forecast, String, past.changes.until)}.</p>`,
      )
}

const changesSection = (changes: HistoryReport): Markup => {
  const items = changes.events.toReversed().map(
    (event) =>
      html`<li id="${eventId(event, changes.events)}">
        ${timeElement(event.since)}
        <span>${event.value} <span class="faint">${versionsText(event)}</span></span>
      </li>`,
  )
  return section(
    'changes',
    'Changes',
    items.length === 0
      ? null
      : html`<ol class="events">
          ${items}
        </ol>`,
    html`<p class="faint">
      ${unlistedText(changes)}
      ${changes.omitted === 0 ? null : html`For earlier changes, run <code>restate-preflight history --metadata</code>.`}
    </p>`,
  )
}
