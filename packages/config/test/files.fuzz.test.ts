import { PreflightError } from '@restate-preflight/core'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { configLimits } from '../src/file/limits.ts'
import { parseYaml } from '../src/file/parse-yaml.ts'
import { decodeText } from '@restate-preflight/core/text'
import { configMistakes } from '../src/validation/config-schema.ts'
import { readWaivers } from '../src/waivers/read-waivers.ts'

/** `npm run proof -- fuzz` sets another seed and more runs. */
const fuzz = JSON.parse(process.env['FUZZ'] ?? '{ "seed": 1 }') as fc.Parameters<unknown>

const context = { checkIds: ['health/node-alive'], nowMs: Date.parse('2026-11-24T12:00:00Z') }

const waivers = `x-team: &team { owner: ops, ticket: OPS-7 }
waivers:
  - <<: *team
    id: a
    check: health/*
    targets: [node=N3, cluster]
    reason: "a new disk is on its way"
    created: 2026-11-24 09:00 +01:00
    expires: 2026-12-24
  - { id: b, fingerprint: 'health/node-alive:no-answer:node=N3', reason: r, expires: 2026-12-01T00:00Z, maxMagnitude: 1 }
`

const config = `clusters:
  prod: &prod { addresses: [n1:5122], tls: { ca: a }, diskCapacity: 500Gi }
  dev: { <<: *prod, addressMap: { a: b } }
defaultCluster: prod
plugins: [./a.ts]
profiles:
  night: { extends: audit, settle: 0, policy: { maxAge: 1h30m, requiredChecks: [health/*] } }
checks:
  health/node-alive: { severity: low, options: { a: 1 } }
serve: { listen: '127.0.0.1:1', alerts: [{ url: 'http://a' }] }
`

const syntax = [
  '\n',
  '  ',
  '- ',
  ': ',
  '? ',
  '[',
  ']',
  '{',
  '}',
  ',',
  '"',
  '&a ',
  '*a',
  '<<: ',
  '|',
  '---\n',
  '%YAML 1.1\n---\n',
]
const values = [
  'null',
  '.nan',
  '1e999',
  '9999-12-31',
  '__proto__',
  'toString',
  '!!set ',
  '!!omap ',
  '!!binary ',
  '!!timestamp ',
]

/** Any bytes, or a valid file in which parts are replaced. */
const damaged = (valid: string): fc.Arbitrary<string> => {
  const insertion = fc.oneof(
    fc.constantFrom('', ...syntax, ...values),
    fc.string({ unit: 'binary', maxLength: 2 }),
  )
  const changed = fc.array(fc.tuple(fc.nat(), fc.nat(1), insertion), { maxLength: 4 }).map((changes) => {
    const words = valid.split(/(?<=[\s[{])|(?=[,\]}\n])/)
    for (const [at, removed, text] of changes) words.splice(at % words.length, removed, text)
    return words.join('')
  })
  return fc.oneof(
    { arbitrary: changed, weight: 9 },
    { arbitrary: fc.uint8Array().map(decodeText), weight: 1 },
  )
}

it('any text gives waivers or a coded error', async () => {
  expect(readWaivers(waivers, 'waivers.yaml', context).waivers).toHaveLength(2)
  await fc.assert(
    fc.property(damaged(waivers), (text) => {
      try {
        for (const { expiresAt } of readWaivers(text, 'waivers.yaml', context).waivers)
          expect(Date.parse(expiresAt)).not.toBeNaN()
      } catch (error) {
        if (!PreflightError.is(error)) throw error
        expect(['RP1014', 'RP1026']).toContain(error.code)
      }
    }),
    { numRuns: 500, ...fuzz },
  )
})

it('any text gives a configuration, or errors in our own words', async () => {
  const reasonsOf = (text: string): readonly string[] => {
    const parsed = parseYaml(text, 'a.yaml', configLimits)
    return 'reason' in parsed
      ? [parsed.reason]
      : configMistakes(parsed.value ?? {}).map(({ reason }) => reason)
  }
  expect(reasonsOf(config)).toEqual([])
  await fc.assert(
    fc.property(damaged(config), (text) => {
      for (const reason of reasonsOf(text)) expect(reason).not.toMatch(/^Invalid input|^Cannot read|^$/)
    }),
    { numRuns: 500, ...fuzz },
  )
})
