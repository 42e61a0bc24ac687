/** Checks the built package as users will install it. */
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pack, problemsOf } from './package-file.ts'

await using folder = await mkdtempDisposable(join(tmpdir(), 'packed-'))
const problems = await problemsOf(await pack(folder.path))
console.log(problems === '' ? 'ok      restate-preflight' : `FAILED  restate-preflight\n${problems}`)
process.exitCode = problems === '' ? 0 : 1
