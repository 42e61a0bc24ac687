/**
 * Proves `can-i register`, `verify` and `can-i remove deployment` against what the callers of real services see. In the part `shares`,
 * releases break a share of their calls. In the part `steps`, one service goes through many kinds of deployments.
 *
 *   npm run proof -- deploy [--steps 44 --seed 1 --only shares|steps --out DIR]
 *
 * Exit code 2 if a yes was followed by harm that could be seen before, or if `verify` passed a release with a bug. Exit code 1 if it did not
 * fail such a release in time, after a needless no or a false alarm, or if the run lacked a kind of step.
 */
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { proveSteps } from './deploy/steps.ts'
import { proveShares } from './shares/prove.ts'

const { values: options } = parseArgs({
  options: {
    steps: { type: 'string', default: '44' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string' },
    out: { type: 'string' },
  },
})
const { only, out } = options
if (only !== undefined && only !== 'shares' && only !== 'steps')
  throw new RangeError(`unknown part "${only}". Use shares or steps.`)
const seed = Number(options.seed)

process.exitCode = Math.max(
  only === 'steps'
    ? 0
    : await proveShares('verify', seed, out ?? (await mkdtemp(join(tmpdir(), 'preflight-deploy-')))),
  only === 'shares' ? 0 : await proveSteps(Number(options.steps), seed),
)
