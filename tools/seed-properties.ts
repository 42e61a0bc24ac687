/** Runs before each test file, so that a property test has the same result in every run. A seed in its own parameters wins. */
import fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) })
