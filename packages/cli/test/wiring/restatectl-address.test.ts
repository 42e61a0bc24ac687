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
