import { describe, expect, it } from 'vitest'
import { errorCatalogue } from '../error/catalogue.ts'
import { errorRecord } from '../error/preflight-error.ts'
import { isDown, isHostSilent, isSilence } from './silence.ts'

describe('a node whose identity could not be read', () => {
  it.each([
    ['RP2001', 'is unknown to DNS', true, true],
    ['RP2103', 'does not accept the connection in time', true, true],
    ['RP2101', 'refuses the connection', true, false],
    ['RP3001', 'hangs', true, false],
    ['RP4009', 'belongs to another cluster', true, false],
    ['RP2202', 'has a certificate that is not trusted here', false, false],
    ['RP6005', 'was not asked', false, false],
    ['RP6006', 'is only out of reach of this machine', false, false],
    ['RP1220', 'was redacted from a capture', false, false],
    ['RP9001', 'was not read because of a bug', false, false],
  ] as const)('%s: it %s', (code, _, down, hostSilent) => {
    const error = errorRecord(code)
    expect(isDown({ status: 'unavailable', error, askedAt: '', gaveUpAt: '' })).toBe(down)
    expect(isHostSilent(error)).toBe(hostSilent)
  })

  it('is not down because of an error of this program, or a code of a later version', () => {
    const codes = Object.keys(errorCatalogue).filter((code) => /^RP[1679]/.test(code))
    expect([...codes, 'RP2999'].filter((code) => isSilence({ code }))).toEqual([])
  })
})
