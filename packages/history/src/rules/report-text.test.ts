import type { Report } from '@restate-preflight/engine'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { parseStoredReport, reportText } from './report-text.ts'

const words = fc.constantFrom('durationMs', '"durationMs', '"durationMs":~', '"durationMs":1', '\n')
const values = fc.oneof(words, fc.constantFrom(0, 0.5, 1e-7, 1e21, -1, null))

it('restores any report, whatever its texts contain', async () => {
  await fc.assert(
    fc.property(fc.array(fc.dictionary(words, values)), (checks) => {
      const report = { checks } as unknown as Report
      expect(parseStoredReport(reportText(report))).toEqual(report)
      expect(parseStoredReport(JSON.stringify(report))).toEqual(report)
    }),
    { seed: 1 },
  )
})
