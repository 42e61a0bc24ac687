import { existsSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { beforeEach, describe, expect, it } from 'vitest'
import { configFile, enterWorkspace, exitCodes, readJson, run, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)

const unwritable = 'healthy.json/file'

it.for([
  ['healthy.json', `-o junit=${unwritable}`, 2],
  ['healthy.json', `--save-snapshot ${unwritable}`, 2],
  ['node-killed.json', `-o junit=${unwritable}`, 1],
] as const)('still writes the other report of %s if %s fails', async ([snapshot, flag, exitCode]) => {
  expect(await run(`check health/node-alive --from ${snapshot} ${flag} -o json=report.json`)).toMatchObject({
    exitCode,
    stderr: expect.stringContaining(unwritable),
  })
  expect(readJson('report.json')).toHaveProperty('gate')
})

it.for(['check', 'gate'])('%s maintenance needs a node, unless it reads a snapshot', async (command) => {
  const { adminUrl } = await startCluster({ nodes: 1 })
  const line = `${command} maintenance --admin-url ${adminUrl}`
  expect(await run(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('RP1047') })
  expect(await exitCodes(`${command} maintenance`, '--from node-killed.json')).toEqual([1])
})

describe('check --all', () => {
  const line = 'check provisioning --all'
  const configure = async (from: 'serving' | 'waiting'): Promise<void> => {
    const { addresses } = await startCluster({ nodes: 1, from })
    writeJson(configFile, { clusters: { shop: { addresses } } })
  }

  it('records only with --record', async () => {
    await configure('serving')
    await run(`${line} --history own.db`)
    expect(existsSync('own.db')).toBe(false)
    await run(`${line} --history own.db --record`)
    expect(existsSync('own.db')).toBe(true)
  })

  it('names its file unless it is quiet, and fails without it', async () => {
    await configure('serving')
    expect(await run(`${line} -o json=all.json`)).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('all.json'),
    })
    expect(await run(`${line} -o json=all.json -q`)).toEqual({ exitCode: 0, stdout: '', stderr: '' })
    expect(await exitCodes(line, `-o json=${unwritable}`)).toEqual([2])
  })

  it('prints commands that use the same configuration', async () => {
    await configure('waiting')
    const { stdout } = await run(`${line} --config ${configFile} -o json`)
    expect(stdout.match(/"command": .*/g)).toContainEqual(expect.stringContaining(`--config ${configFile}`))
  })

  it('applies waivers', async () => {
    await configure('waiting')
    const expires = new Date(Date.now() + 3_600_000)
    writeJson('own.json', {
      version: 1,
      waivers: [{ id: 'new', check: 'provisioning/cluster-provisioned', reason: 'it is new', expires }],
    })
    expect(await exitCodes(line, '', '--waivers own.json')).toEqual([1, 0])
  })
})

it('names a damaged value of the history, unless a quiet run passes', async () => {
  const { addresses } = await startCluster({ nodes: 1 })
  const line = `check -s ${addresses.join()} --history own.db --record -o json=report.json`
  const runAfterDamage = (more: string) => {
    using database = new DatabaseSync('own.db')
    database.exec("update latest set recording = x'07'")
    return run(line + more)
  }
  await run(line)
  expect(await runAfterDamage(' -q')).toEqual({ exitCode: 0, stdout: '', stderr: '' })
  expect((await runAfterDamage('')).stderr).toContain('Warning RP1240')
})
