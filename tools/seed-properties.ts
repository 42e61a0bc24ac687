/** Runs before each test file, so that a property test has the same result in every run. A seed in its own parameters wins. */
import * as fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) })

// The proof `fuzz` runs each property for a time, instead of a number of cases.
const seconds = process.env['PROPERTY_SECONDS']
if (seconds !== undefined) fc.installGlobalPlugin(fc.interruptAfterTimeLimit(Number(seconds) * 1_000))
