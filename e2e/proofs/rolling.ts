/**
 * Proves that plans interrupt no caller, and that an upgrade loses no call and no replica.
 *
 *   npm run proof -- rolling [--only restart|upgrade]      exit code 1 if a part fails
 */
import { parseArgs } from 'node:util'
import { proveRestart } from './rolling/restart.ts'
import { proveUpgrade } from './rolling/upgrade.ts'

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
  },
})

const parts = Object.entries({ restart: proveRestart, upgrade: proveUpgrade }).filter(
  ([name]) => (options.only ?? name) === name,
)
if (parts.length === 0) throw new Error(`Invalid --only: "${options.only}". Use restart or upgrade.`)
for (const [name, prove] of parts) {
  const hasPassed = await prove()
  console.log(`${name}: ${hasPassed ? 'passed' : 'FAILED'}`)
  if (!hasPassed) process.exitCode = 1
}
