import { beforeEach, expect, it, vi } from 'vitest'
import { enterWorkspace, run, startCluster } from './workspace.ts'

beforeEach(enterWorkspace)

it('suggests RESTATECTL_ADDRESS only if it is set and no node is named, and does not use it', async () => {
  const { addresses, adminUrl } = await startCluster({ nodes: 1 })
  expect((await run(`check --admin-url ${adminUrl}`)).stderr).toBe('')
  vi.stubEnv('RESTATECTL_ADDRESS', addresses.join())
  expect((await run(`check -s ${addresses.join()}`)).stderr).toBe('')
  expect(await run(`check --admin-url ${adminUrl}`)).toEqual({
    exitCode: 0,
    stdout: expect.stringContaining('no fabric address'),
    stderr: expect.stringContaining('-s "$RESTATECTL_ADDRESS"'),
  })
})

it.for(['gate', 'check -o json=report.json'])(
  'keeps a quiet %s silent, unless it does not pass',
  async (name) => {
    const cluster = await startCluster({ nodes: 1 })
    vi.stubEnv('RESTATECTL_ADDRESS', cluster.addresses.join())
    const line = `${name} -q --admin-url ${cluster.adminUrl}`
    expect(await run(line)).toEqual({ exitCode: 0, stdout: '', stderr: '' })
    await cluster.stop()
    expect(await run(line)).toMatchObject({
      exitCode: 3,
      stderr: expect.stringMatching(/^▲ RESTATECTL_ADDRESS/),
    })
  },
)
