import { copyFile, mkdtemp, rm } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest'
import { followPage, pageFile } from '../../src/tutorial.ts'
import { binary } from '../../src/preflight.ts'

let folder = ''

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'preflight-tutorial-'))
})

afterAll(() => rm(folder, { recursive: true, force: true }))

/** After a deliberate change of an output, run `vitest run -u test/plugins/tutorial.e2e.test.ts` to update the page. */
describe('the tutorial', () => {
  it('lose-a-node.md shows the actual output', async () => {
    const page = pageFile('tutorial/lose-a-node.md')
    const followed = await followPage(page, {
      folder,
      env: { PATH: `${dirname(binary())}:${process.env['PATH'] ?? ''}` },
    })
    await expect(followed).toMatchFileSnapshot(page)
  })

  it('your-first-check.md ends with a check that passes', async () => {
    const page = pageFile('tutorial/your-first-check.md')
    await copyFile(inject('tarball'), join(folder, basename(inject('tarball'))))
    const followed = await followPage(page, { folder, env: { npm_config_offline: 'true' } })
    expect(followed).toMatch(/^✓ \S+ works /m)
    await expect(followed).toMatchFileSnapshot(page)

    const compiler = createRequire(import.meta.url).resolve('typescript/bin/tsc')
    const tsc = (...args: readonly string[]) =>
      execa(process.execPath, [compiler, ...args], { cwd: folder, reject: false })
    await tsc(...(/`npx tsc (--init.*?)`/.exec(followed)?.[1]?.split(' ') ?? []))
    expect(await tsc()).toMatchObject({ exitCode: 0, stdout: '' })
  })
})
