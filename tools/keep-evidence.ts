/** Runs before each test file, and names the folder for its server logs and snapshots. `vitest.base.ts` removes the folder if the file passes. */
import { rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { expect } from 'vitest'

const root = join(import.meta.dirname, '..')
const folder = join(root, '.vitest/evidence', relative(root, expect.getState().testPath ?? root))
rmSync(folder, { recursive: true, force: true })
process.env['PREFLIGHT_EVIDENCE'] = folder
