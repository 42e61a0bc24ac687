/**
 * Runs the property tests of the parsers (those that read the variable FUZZ) with a new seed, for much longer than `npm test` does.
 *
 *     npm run proof -- fuzz [SECONDS_PER_PROPERTY] [SEED]
 */
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

const [seconds = 30, seed = randomInt(2 ** 31)] = process.argv.slice(2).map(Number)
const packages = join(import.meta.dirname, '../../packages')
const files = globSync('*/{src,test}/**/*.test.ts', { cwd: packages }).filter((file) =>
  readFileSync(join(packages, file), 'utf8').includes("process.env['FUZZ']"),
)
const vitest = join(import.meta.dirname, '../../node_modules/vitest/vitest.mjs')
const parameters = { seed, numRuns: Number.MAX_SAFE_INTEGER }

console.log(`Seed ${seed}, ${seconds} s for each property in ${files.length} files`)
const failed = files.filter((file) => {
  const [name = '', ...path] = file.split(sep)
  const { status } = spawnSync(process.execPath, [vitest, 'run', '--testTimeout=0', path.join('/')], {
    cwd: join(packages, name),
    env: { ...process.env, FUZZ: JSON.stringify(parameters), PROPERTY_SECONDS: String(seconds) },
    stdio: 'inherit',
    // A parser that never returns cannot be interrupted from inside its process.
    timeout: (seconds * 10 + 120) * 1_000,
  })
  return status !== 0
})

if (failed.length > 0) {
  console.error(`Failed: ${failed.join(', ')}. To repeat: npm run proof -- fuzz ${seconds} ${seed}`)
  process.exitCode = 1
}
