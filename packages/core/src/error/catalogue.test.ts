import { describe, expect, it } from 'vitest'
import { toAction, type ActionText } from '../steps/action.ts'
import issued from './issued-codes.json' with { type: 'json' }
import { errorCatalogue, errorCodes, errorLayers, isErrorCode, retiredErrorCodes } from './catalogue.ts'
import { actionsFor } from './meaning.ts'
import { errorRecord, PreflightError, toErrorRecord } from './preflight-error.ts'

const codes = Object.keys(errorCatalogue)
const fixes = Object.values(errorCatalogue).flatMap(({ fix }): readonly ActionText[] => fix)

describe('the error catalogue', () => {
  it('has codes such as RP2101, whose first digit is a layer', () => {
    for (const code of codes) {
      expect(code).toMatch(/^RP\d{4}$/)
      expect(Object.keys(errorLayers)).toContain(code[2])
    }
  })

  it('describes each code and what to do, in complete sentences', () => {
    for (const { title, meaning, fix } of Object.values(errorCatalogue)) {
      expect(title).not.toMatch(/^$|\.$/)
      expect(meaning).toMatch(/\.$/)
      expect(fix.length, title).toBeGreaterThan(0)
    }
    for (const { text, command } of fixes.map(toAction))
      expect(text).toMatch(command === undefined ? /^[A-Z].*\.$/ : /^[A-Z].*\w$/)
  })

  it('gives commands that a shell can run, and never as a part of the text', () => {
    expect(fixes.map(toAction).filter(({ text }) => /`restat(ectl|e-preflight) /.test(text))).toEqual([])
    for (const { command } of fixes.map(toAction))
      if (command !== undefined) expect(command).toMatch(/^(restate-preflight|restatectl|kubectl) /)
  })

  it('gives each code a name of its own', () => {
    expect(Object.values(errorCodes)).toEqual(codes)
  })

  it('never reuses a retired code', () => {
    expect(retiredErrorCodes.filter((code) => codes.includes(code))).toEqual([])
  })

  it('has every code that was ever issued, as current or retired', () => {
    // New codes are added to the file manually. Codes are never removed from it.
    expect([...codes, ...retiredErrorCodes].sort()).toEqual(issued)
  })

  it('recognises only its own codes', () => {
    expect(isErrorCode('RP2101')).toBe(true)
    expect(isErrorCode('toString')).toBe(false)
  })
})

describe('PreflightError', () => {
  it('is recognised across copies of this package, by its brand', () => {
    expect(PreflightError.is(new PreflightError('RP1001', 'no'))).toBe(true)
    expect(PreflightError.is(new Error('no'))).toBe(false)
  })

  it('has its own steps, or else those of the catalogue', () => {
    const error = new PreflightError('RP1001', 'no')
    expect(error.actions).toBeUndefined()
    expect(actionsFor(error)).toEqual(errorCatalogue.RP1001.fix.map(toAction))
    expect(actionsFor(new PreflightError('RP1001', 'no', { fix: 'Do so.' }))).toEqual([{ text: 'Do so.' }])
  })
})

describe('toErrorRecord', () => {
  it('keeps a PreflightError and converts anything else to an internal error', () => {
    expect(toErrorRecord(new PreflightError('RP1101', 'gone', { target: 'x' }))).toEqual(
      errorRecord('RP1101', { message: 'gone', target: 'x' }),
    )
    const fix = { text: 'Run', command: 'restate-preflight help' }
    expect(toErrorRecord(new PreflightError('RP1101', 'gone', { fix }))).toEqual(
      errorRecord('RP1101', { message: 'gone', fix }),
    )
    expect(toErrorRecord('odd')).toEqual(errorRecord('RP9001', { message: 'odd' }))
  })
})
