import { rm, symlink, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { loadConfig } from '../src/index.ts'
import { folderWith } from './folder.ts'

type Folder = Awaited<ReturnType<typeof folderWith>>

const failOnIn = async ({ path: cwd, env }: Folder, path: string) =>
  (await loadConfig({ cwd, path, env })).config.failOn

const esm = (value: string) => `export default { failOn: '${value}' }`
const commonJs = (value: string) => `module.exports = { failOn: '${value}' }`

describe.each([
  ['a.mjs', esm],
  ['a.js', esm],
  ['a.js', commonJs],
  ['a.cjs', commonJs],
  ['a.ts', esm],
  ['a.mts', esm],
  ['a.cts', commonJs],
])('%s with %O is loaded again', (name, textOf) => {
  it('after each change, even with the same time and after an error', async () => {
    await using folder = await folderWith({})
    const after = async (text: string) => {
      await writeFile(join(folder.path, name), text)
      await utimes(join(folder.path, name), 1, 1)
      return failOnIn(folder, name)
    }
    expect(await after(textOf('low'))).toBe('low')
    expect(await after(textOf('high'))).toBe('high')
    await expect(after('{{')).rejects.toMatchObject({ code: 'RP1005' })
    expect(await after(textOf('medium'))).toBe('medium')
  })

  it('after a link above it was replaced, as for a ConfigMap', async () => {
    await using folder = await folderWith({ [`1/${name}`]: textOf('low'), [`2/${name}`]: textOf('high') })
    const at = (path: string) => join(folder.path, path)
    await symlink('1', at('..data'))
    await symlink(`..data/${name}`, at(name))
    expect(await failOnIn(folder, name)).toBe('low')
    await rm(at('..data'))
    await rm(at('1'), { recursive: true })
    await symlink('2', at('..data'))
    expect(await failOnIn(folder, name)).toBe('high')
  })
})

it('runs a module again that has not changed, because what it reads may have', async () => {
  await using folder = await folderWith({
    'a.mjs': `import { readFileSync } from 'node:fs'
export default { failOn: readFileSync(new URL('level', import.meta.url), 'utf8') }`,
    level: 'low',
  })
  expect(await failOnIn(folder, 'a.mjs')).toBe('low')
  await writeFile(join(folder.path, 'level'), 'high')
  expect(await failOnIn(folder, 'a.mjs')).toBe('high')
})
