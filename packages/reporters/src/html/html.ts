import type { Report } from '@restate-preflight/engine'
import { summarize, type Summary } from '../summary/summary.ts'
import { withNamedServers } from '../node-names.ts'
import { printable } from '../printable.ts'
import type { Reporter } from '../reporter.ts'
import { checksSection } from './checks.ts'
import { gapsSection } from './gaps.ts'
import { type CardOptions, findingsSection, stepsSection } from './findings.ts'
import { gateSection } from './gate.ts'
import { gradeTiles } from './grades.ts'
import { header } from './header.ts'
import { html as template, type Markup } from './markup.ts'
import { metadataSection } from './metadata.ts'
import { nodesSection } from './nodes.ts'
import { registeredSection } from './registered.ts'
import { partitionsSection } from './partitions.ts'
import { runSection } from './run.ts'
import { style } from './style.ts'
import { waiversSection } from './waivers.ts'

/**
 * The report as a single HTML file without scripts or external resources, which a content security policy enforces. Supports light
 * and dark mode, phones, printing and keyboards.
 */
export const html: Reporter = (report, { verbose = false } = {}) => {
  const { title, top, sections, footer } = reportParts(report, { verbose })
  // The only text without escaping: a style element does not support it, and the text is fixed.
  const styles: Markup = { markup: `<style>${style}</style>` }
  const page = template`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${title}</title>
${styles}
</head>
<body>
<a class="skip" href="#findings">Skip to the findings</a>
${top}
<main>
${sections}
</main>
${footer}
</body>
</html>
`
  return page.markup
}

interface ReportOptions extends CardOptions {
  readonly verbose?: boolean
  /** Replaces the symbol in front of the first line. */
  readonly mark?: Summary['mark']
}

/** The content of a report, without a document around it. */
interface ReportParts {
  readonly title: string
  /** The result, the grades and the table of contents. */
  readonly top: Markup
  readonly sections: readonly Markup[]
  readonly footer: Markup
}

export const reportParts = (original: Report, options: ReportOptions): ReportParts => {
  const report = withNamedServers(printable(original))
  const { tool, run } = report
  const summary = summarize(report, { verbose: options.verbose ?? false })
  const sections = sectionsOf(report, summary, options)
  const links = sections.map(({ id, name }) => template`<li><a href="#${id}">${name}</a></li>`)
  const origin = [`${tool.name} ${tool.version}`, `run ${run.id}`, run.endedAt].join(' · ')
  return {
    title: summary.answer,
    top: template`${header(report, { ...summary, mark: options.mark ?? summary.mark })}
${gradeTiles(summary)}
<nav aria-label="Contents"><ul>${links}</ul></nav>`,
    sections: sections.map(({ content }) => content),
    footer: template`<footer><p>${origin}</p></footer>`,
  }
}

interface Section {
  readonly id: string
  readonly name: string
  readonly content: Markup
}

/** Sections without content are omitted. */
const sectionsOf = (report: Report, summary: Summary, options: ReportOptions): readonly Section[] => {
  const sections: readonly (readonly [string, string, Markup | null])[] = [
    ['findings', 'Findings', findingsSection(report, summary, options)],
    ['steps', 'Next steps', stepsSection(report)],
    ['gaps', 'Not checked', gapsSection(report, summary)],
    ['gate', 'Gate', gateSection(report, summary, options.verbose ?? false)],
    ['waivers', 'Waivers', waiversSection(report)],
    ['nodes', 'Nodes', nodesSection(report)],
    ['registered', 'Services', registeredSection(report)],
    ['partitions', 'Partitions and logs', partitionsSection(report)],
    ['metadata', 'Metadata', metadataSection(report)],
    ['checks', 'Checks', checksSection(report)],
    ['run', 'Run', runSection(report)],
  ]
  return sections.flatMap(([id, name, content]) => (content === null ? [] : [{ id, name, content }]))
}
