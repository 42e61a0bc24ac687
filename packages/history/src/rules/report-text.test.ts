import type { Report } from '@restate-preflight/engine'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { reportText, restoreReportJson } from './report-text.ts'

const words = fc.constantFrom(
  'durationMs',
  '"durationMs',
  '"durationMs":~',
  '"durationMs":1',
  '\n',
  'größer →',
  '~',
)
const values = fc.oneof(words, fc.constantFrom(0, 0.5, 1e-7, 1e21, -1, null))

it('restores any report, whatever its texts contain', async () => {
  await fc.assert(
    fc.property(fc.array(fc.dictionary(words, values)), (checks) => {
      const report = { checks } as unknown as Report
      const json = JSON.stringify(report)
      for (const stored of [reportText(report), json])
        expect(restoreReportJson(Buffer.from(stored)).toString()).toBe(json)
    }),
    { seed: 1 },
  )
})
