import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { parseAnyReport } from '../src/stored/files.ts'

const release = (name: string): Buffer =>
  readFileSync(new URL(`../../../e2e/fixtures/releases/5edecae/${name}`, import.meta.url))

describe('a report 1.0.0', () => {
  const text = gunzipSync(release('down.report.json.gz')).toString()
  const parse = (content: string) => parseAnyReport(content, 'r.json')

  it('keeps its waivers and its review before provisioning', async () => {
    const waived = {
      id: 'disk',
      reason: 'ordered',
      owner: null,
      ticket: null,
      expiresAt: '2027-01-01T00:00:00Z',
    }
    const review = {
      lines: [{ mend: 'Start n3.' }, { mend: null }],
      plan: null,
      nextSteps: ['Provision it.'],
    }
    const { findings, cluster } = await parse(
      text
        .replace('"waived": null', `"waived": ${JSON.stringify(waived)}`)
        .replace('"provisioning": null', `"provisioning": ${JSON.stringify(review)}`),
    )
    expect(findings[0]?.waiver).toEqual(waived)
    expect(cluster.provisioning).toEqual({
      lines: [{ fix: { text: 'Start n3.' } }, { fix: null }],
      plan: null,
      nextSteps: [{ text: 'Provision it.' }],
    })
  })

  it.each([
    ['{ "schemaVersion": "1.0.0" }', 'RP1214'],
    [text.replace('"symptom"', '"other"'), 'RP1214'],
    [text.slice(0, 500), 'RP1202'],
  ])('is refused if it is incomplete (%#)', async (content, code) => {
    await expect(parse(content)).rejects.toMatchObject({ code })
  })
})
