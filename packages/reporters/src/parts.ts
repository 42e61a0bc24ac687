/** The parts from which formats outside of this package are built. */
export { prometheus } from './metrics/exposition.ts'
export { resultText } from './result.ts'
export { countedFirst, standingOf, standingText } from './standing.ts'
export { runDefect, suitesOf, type TestCase } from './test-case.ts'
