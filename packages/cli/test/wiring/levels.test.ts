/** A more specific level overrides a setting by key, in `config print` and in the run. */
import { type RowName, settingRows } from '@restate-preflight/config'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { connectionCases } from './connection-levels.ts'
import { judgementCases } from './judgement-levels.ts'
import { configFile, enterWorkspace, run, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)
afterEach(() => void vi.unstubAllGlobals())

const cases = { ...judgementCases, ...connectionCases }

it('has a case for each setting', () => {
  // Restate's CLI has the other levels of `environment`.
  const expected = settingRows.map(([name]) => name).filter((name) => name !== 'environment')
  expect(Object.keys(cases).toSorted()).toEqual(expected.toSorted())
})

it.for(Object.entries(cases))('sets %s at two levels', async ([name, arrange]) => {
  const { config, specific, printed, observe, observed } = await arrange()
  writeJson(configFile, config)
  if (typeof specific !== 'string') writeJson('own.json', { $import: configFile, ...specific })
  const args = typeof specific === 'string' ? specific : '--config own.json'
  const print = async (level: string): Promise<unknown> => {
    const { stdout, stderr } = await run(`config print ${level} -o json`)
    expect(stderr).toBe('')
    return (JSON.parse(stdout) as { settings: Record<RowName, unknown> }).settings[name as RowName]
  }
  expect([await print(''), await print(args)]).toEqual(printed)
  expect([await observe(''), await observe(args)]).toEqual(observed)
})
