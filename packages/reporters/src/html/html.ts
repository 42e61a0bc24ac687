import type { Report } from '@restate-preflight/engine'
import { summarize, type Summary } from '../summary/summary.ts'
import { withNamedServers } from '../node-names.ts'
import { printable } from '../printable.ts'
import type { Reporter } from '../reporter.ts'
import { checksSection } from './checks.ts'
import { gapsSection } from './gaps.ts'
import { findingsSection, stepsSection } from './findings.ts'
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
export const html: Reporter = (original, { verbose = false } = {}) => {
  const report = withNamedServers(printable(original))
  const summary = summarize(report, { verbose })
  const sections = sectionsOf(report, summary, verbose)
  const footer = [
    `${report.tool.name} ${report.tool.version}`,
    `run ${report.run.id}`,
    report.run.endedAt,
  ].join(' · ')
  // The only text without escaping: a style element does not support it, and the text is fixed.
  const styles: Markup = { markup: `<style>${style}</style>` }
  const page = template`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${summary.answer}</title>
${styles}
</head>
<body>
<a class="skip" href="#findings">Skip to the findings</a>
${header(report, summary)}
${gradeTiles(summary)}
<nav aria-label="Contents"><ul>${sections.map(
    ({ id, name }) => template`<li><a href="#${id}">${name}</a></li>`,
  )}</ul></nav>
<main>
${sections.map(({ content }) => content)}
</main>
<footer><p>${footer}</p></footer>
</body>
</html>
`
  return page.markup
}

interface Section {
  readonly id: string
  readonly name: string
  readonly content: Markup
}

/** Sections without content are omitted. */
const sectionsOf = (report: Report, summary: Summary, isVerbose: boolean): readonly Section[] => {
  const sections: readonly (readonly [string, string, Markup | null])[] = [
    ['findings', 'Findings', findingsSection(report, summary)],
    ['steps', 'Next steps', stepsSection(report)],
    ['gaps', 'Not checked', gapsSection(report, summary)],
    ['gate', 'Gate', gateSection(report, summary, isVerbose)],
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
