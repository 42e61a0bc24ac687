import { describe, expect, it } from 'vitest'
import { defineCheck } from './check.ts'
import { defineFact } from './collector.ts'
import { declareFact } from '../facts/fact.ts'
import { facts } from '../facts/facts.ts'
import { collectorsOf, definePlugin, pluginDefect } from './plugin.ts'

const bucket = defineFact('acme.bucket', async () => ({ versioned: true }))
const check = defineCheck({
  id: 'acme/versioned',
  should: 'the bucket keeps old versions',
  facts: { bucket, ident: facts.ident },
  run: ({ facts, report }) => {
    if (!facts.bucket.versioned) report('The bucket deletes old versions')
  },
})

/** The defect of a plugin whose only check has these fields. */
const defectWith = (fields: Readonly<Record<string, unknown>>) =>
  pluginDefect(definePlugin('acme', [{ ...check, ...fields }]))

describe('defineCheck', () => {
  it('rejects misspelled properties, which would otherwise have their default', () => {
    const misspelled = { ...check, sevrity: 'critical' }
    expect(() => defineCheck(misspelled)).toThrow(
      /^check "acme\/versioned": unknown property "sevrity"; use one of id, should, /,
    )
  })
})

describe('definePlugin', () => {
  it('requires only a namespace and checks', () => {
    const plugin = definePlugin('acme', [check])
    expect(plugin).toMatchObject({ namespace: 'acme', name: 'acme', version: '0.0.0', apiVersion: 1 })
    expect(pluginDefect(plugin)).toBeNull()
  })

  it('uses the name, the version and the pages of the package', () => {
    const page = async () => '# Versioned'
    const plugin = definePlugin('acme', [check], { name: '@acme/checks', version: '1.2.3', page })
    expect(plugin).toMatchObject({ name: '@acme/checks', version: '1.2.3', page })
  })
})

describe('collectorsOf', () => {
  it('returns each collector of the given checks once', () => {
    const other = defineCheck({ ...check, id: 'acme/other', facts: { again: bucket } })
    expect(collectorsOf([check, other])).toEqual([bucket.collector])
  })
})

describe('the defect of a plugin', () => {
  it('is reported for anything that is not a plugin', () => {
    expect(pluginDefect(undefined)).toBe('expected the result of definePlugin as default export, found none')
    expect(pluginDefect(check)).toBe('expected the result of definePlugin, but apiVersion is missing')
  })

  it.each([
    [
      { namespace: '9a' },
      'namespace is "9a"; use lowercase letters, digits and hyphens, and start with a letter',
    ],
    [{ name: '' }, 'name is ""; use a text'],
    [{ version: 2 }, 'version is 2; use a text'],
    [{ checks: { check } }, /^checks is \{"check":.*; use a list of checks$/],
    [{ checks: [check, undefined] }, 'check 2: it is missing; use the result of defineCheck'],
    [{ checks: [{ ...check, id: undefined }] }, 'check 1: id is missing; use the form acme/condition'],
  ])('in %j names the field, its value and the allowed values', (fields, defect) => {
    expect(pluginDefect({ ...definePlugin('acme', [check]), ...fields })).toEqual(
      typeof defect === 'string' ? defect : expect.stringMatching(defect),
    )
  })

  it.each([
    [{ should: '' }, 'should is ""; use a text'],
    [{ severity: 'urgent' }, 'severity is "urgent"; use one of info, low, medium, high, critical'],
    [{ per: 'nodes' }, 'per is "nodes"; use one of cluster, address, node, partition, log, metadata-key'],
    [{ phase: 'early' }, 'phase is "early"; use one of provisioned, always, compared'],
    [{ settleMs: '2s' }, 'settleMs is "2s"; use milliseconds, such as 2000'],
    [{ run: undefined }, 'run is missing; use a function'],
    [{ messages: { old: { text: 'x' } } }, 'messages is {"old":{"text":"x"}}; use messages with a summary'],
    [{ options: 5 }, 'options is 5; use defaults, or a Standard Schema'],
    [
      { options: { good: 1, limit: { type: 'int', default: 3 } } },
      'options.limit is {"type":"int","default":3}; use its default, or an object with type, default and summary, and for integers minimum and maximum',
    ],
    [
      { applies: { restate: 17 } },
      "applies is {\"restate\":17}; use `{ restate: '>=1.7' }` or `{ features: ['controlled-idempotent-sharding'] }`",
    ],
    [{ facts: undefined }, 'facts is missing; use an object of facts'],
    [{ facts: { ident: 'ident' } }, 'facts.ident is "ident"; use a fact of `facts` or of defineFact'],
    [
      { facts: { size: declareFact({ id: 'node.size', per: 'node', summary: '' }) } },
      'facts.size is the unknown fact "node.size"; use a fact of `facts` or of defineFact',
    ],
    [
      { facts: { bucket: { ...bucket, plain: 'state' } } },
      'facts.bucket has the plain fields "state"; use a list of names',
    ],
    [{ facts: { size: defineFact('size', async () => 1) } }, 'facts.size has the ID "size"; use acme.NAME'],
  ])('in a check with %j names the field, its value and the allowed values', (fields, defect) => {
    expect(defectWith(fields)).toBe(`check "acme/versioned": ${defect}`)
  })

  it('is a check ID in the namespace of another plugin', () => {
    expect(defectWith({ id: 'health/versioned' })).toBe(
      'check "health/versioned": id is "health/versioned"; use the form acme/condition',
    )
  })

  it('is shortened if the value is long', () => {
    expect(defectWith({ severity: 'x'.repeat(200) })).toMatch(/severity is "x{59}…; use one of/)
  })
})
