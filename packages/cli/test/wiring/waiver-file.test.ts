import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { beforeEach, expect, it } from 'vitest'
import { enterWorkspace, run } from './workspace.ts'

beforeEach(enterWorkspace)

const add = 'waiver add health/leaders-spread -s n1 --for 1d --reason "Köln"'

const text = (): string => `version: 1
waivers:
  - { id: disk, check: health/node-alive, reason: für Jürgen, expires: ${new Date(Date.now() + 3_600_000).toISOString()} }
`

it.for([add, 'waiver remove disk'])(
  '%s leaves a file in Latin-1 as it is, which still opens',
  async (line) => {
    const bytes = Buffer.from(text(), 'latin1')
    writeFileSync('waivers.yaml', bytes)
    expect(await run(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('not valid UTF-8') })
    expect(readFileSync('waivers.yaml')).toEqual(bytes)
    expect(await run('check health/node-alive --from node-killed.json')).toMatchObject({ exitCode: 0 })
  },
)

it.for(['utf8', 'utf16le'] as const)(
  'keeps the letters of a file in %s with a byte order mark',
  async (encoding) => {
    writeFileSync('waivers.yaml', `\uFEFF${text()}`, encoding)
    expect(await run(add)).toMatchObject({ exitCode: 0 })
    expect(readFileSync('waivers.yaml', 'utf8')).toMatch(/^version[^]*für Jürgen[^]*Köln/)
  },
)

it('takes over the lock of a process that was killed', async () => {
  mkdirSync('waivers.yaml.lock')
  utimesSync('waivers.yaml.lock', 0, 0)
  expect(await run(add)).toMatchObject({ exitCode: 0 })
  expect(await run('waiver remove leaders-spread')).toMatchObject({ exitCode: 0 })
})
