/** The parts of the HTML report, for other pages about clusters. */
export {
  describeLength,
  eventText,
  isEndUncertain,
  registrationText,
  unlistedText,
  versionsText,
} from './history.ts'
export { callMarks, callTable, serviceTable } from './html/calls.ts'
export { findingCard, findingCards, stepList } from './html/findings.ts'
export { gapsSection } from './html/gaps.ts'
export { markOf, summarize, type Summary } from './summary/summary.ts'
export { hero } from './html/hero.ts'
export { html as htmlReport, reportParts } from './html/html.ts'
export { breakable, glyph, html, type Markup, prose, section, wideTable } from './html/markup.ts'
export { nodeTable } from './html/nodes.ts'
export { registeredSection } from './html/registered.ts'
export { style } from './html/style.ts'
export { memberTable } from './html/metadata.ts'
export { findStoreFindings, markStore } from './store-findings.ts'
export { namesOf, sortedByName, withNamedServers } from './node-names.ts'
export { sizeOf, stateMarks } from './pretty/header.ts'
export { nodeMark } from './pretty/nodes.ts'
export { printable } from './printable.ts'
export { subsystemsOf } from './pretty/subsystems.ts'
export { decisionWords, verdictGlyphs, verdictTones } from './phrases.ts'
export { quantity } from './trend/quantity.ts'
export { forecastText } from './trend/forecast.ts'
export { openText } from './calls.ts'
export { changeTones } from './changes.ts'
export { gradeChips, gradeTiles } from './html/grades.ts'
