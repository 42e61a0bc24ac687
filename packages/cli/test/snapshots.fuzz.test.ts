import { readFileSync } from 'node:fs'
import { PreflightError } from '@restate-preflight/core'
import { parseRecording } from '@restate-preflight/core/host'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { blamedOnSavedFiles, suspect } from '../src/saved/suspects.ts'
import { judge } from './judge.ts'

/** `.ci/weekly short` searches five times as far. */
const depth = process.env['PREFLIGHT_REPEAT'] === '1' ? 5 : 1

/** `npm run proof -- fuzz` sets another seed and more runs. */
const fuzz = JSON.parse(process.env['FUZZ'] ?? '{ "seed": 1 }') as fc.Parameters<unknown>

const text = readFileSync(new URL('recorded/node-killed.json', import.meta.url), 'utf8')

type Tree = Record<string, unknown>

const pathsIn = (value: unknown): readonly (readonly string[])[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([name, part]) => [
        [name],
        ...pathsIn(part).map((path) => [name, ...path]),
      ])
    : []

const paths = pathsIn(JSON.parse(text))
const replacement = fc.constantFrom<unknown>(undefined, null, '', 'x', -1, 1e300, true, [], [null], {})

const withValue = (path: readonly string[], value: unknown): string => {
  const snapshot = JSON.parse(text) as Tree
  const parent = path.slice(0, -1).reduce((part, name) => part[name] as Tree, snapshot)
  parent[path.at(-1) ?? ''] = value
  return JSON.stringify(snapshot)
}

/** The verdict, or the code of the error. */
const outcomeOf = async (changed: string, explain = (error: Error): Error => error): Promise<string> => {
  try {
    return (await judge(parseRecording(changed, 'a.json'))).verdict
  } catch (cause) {
    const error = explain(cause as Error)
    if (PreflightError.is(error)) return error.code
    throw error
  }
}

const verdictOrCode = /^(?:ok|degraded|failing|inconclusive|RP12\d\d)$/

it('any text gives a snapshot or a coded error', async () => {
  const change = fc.tuple(fc.nat(text.length), fc.nat(40), fc.string({ unit: 'binary', maxLength: 3 }))
  await fc.assert(
    fc.property(change, ([at, removed, inserted]) => {
      try {
        const { nodes } = parseRecording(text.slice(0, at) + inserted + text.slice(at + removed), 'a.json')
        for (const { key } of nodes) expect(key).toBeTypeOf('string')
      } catch (error) {
        if (!PreflightError.is(error)) throw error
        expect(['RP1202', 'RP1203', 'RP1204']).toContain(error.code)
      }
    }),
    { numRuns: 100 * depth, ...fuzz },
  )
})

it('any value in the structure of a snapshot gives a verdict or a coded error', async () => {
  const outsideOfFacts = fc.constantFrom(...paths.filter((path) => !path.slice(0, -1).includes('facts')))
  await fc.assert(
    fc.property(outsideOfFacts, replacement, async (path, value) => {
      expect(await outcomeOf(withValue(path, value))).toMatch(verdictOrCode)
    }),
    { numRuns: 20 * depth, ...fuzz },
  )
})

it('reads null for the re-checks as none', async () => {
  expect(await outcomeOf(withValue(['rereads'], null))).toBe(
    await outcomeOf(withValue(['rereads'], undefined)),
  )
})

it('any value in a fact gives a verdict, or an error that names the file', async () => {
  suspect('a.json')
  await fc.assert(
    fc.property(fc.constantFrom(...paths), replacement, async (path, value) => {
      expect(await outcomeOf(withValue(path, value), blamedOnSavedFiles)).toMatch(verdictOrCode)
    }),
    { numRuns: 12 * depth, ...fuzz },
  )
})
