/** The parts from which formats outside of this package are built. */
export { prometheus } from './metrics/exposition.ts'
export { resultText } from './summary/result.ts'
export { countedFirst, standingText } from './standing.ts'
export { runDefect, suitesOf, type TestCase } from './test-case.ts'
export { answerForCi, answers } from './answers.ts'
export { clipped } from './clipped.ts'
export { clusterLine } from './cluster-line.ts'
export { namesOf } from './node-names.ts'
export { hanging, padEnd, visibleWidth, wrap } from './screen/layout.ts'
export {
  beside,
  type Block,
  joinBlocks,
  mainStepsBlock,
  optionalStepsHint,
  type Page,
  pageOf,
  stepsBlock,
  textWidth,
  title,
} from './screen/page.ts'
export { printable } from './printable.ts'
export { reasoningTexts } from './reasoning-text.ts'
