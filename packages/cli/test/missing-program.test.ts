import { spawnSync } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { codeOf, isProgramMissing } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'

/** Root can enter every folder. */
const ordinaryUser = process.getuid?.() === 0 ? { uid: 65_534 } : {}

it.for([
  ['gone', true],
  ['not-executable', false],
  ['./not-executable', false],
] as const)(
  'finds out whether %s is missing, with a locked folder in the PATH',
  async ([program, expected]) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-path-'))
    const locked = join(folder.path, 'locked')
    chmodSync(folder.path, 0o755)
    mkdirSync(locked, { mode: 0o600 })
    writeFileSync(join(folder.path, 'not-executable'), '')
    const PATH = `${locked}:${folder.path}`
    const { error } = spawnSync(program, { cwd: folder.path, env: { PATH }, ...ordinaryUser })
    expect(error).toBeDefined()
    expect(isProgramMissing(codeOf(error), program, PATH, existsSync)).toBe(expected)
  },
)
