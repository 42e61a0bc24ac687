import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { reportedIn } from './reported.ts'

const folder = mkdtempSync(join(tmpdir(), 'preflight-reported-'))
afterAll(() => rmSync(folder, { recursive: true }))

const file = { path: join(folder, 'alerts.json'), replace: writeFileSync }
const webhook = { url: 'http://127.0.0.1:1/hook', format: 'json' } as const
const release = (name: string) =>
  new URL(`../../../../e2e/fixtures/releases/${name}/history.db.alerts.json`, import.meta.url)

it.each(['937a8ccf', 'version-1'])('keeps the states in the file of %s, and marks its version', (name) => {
  copyFileSync(release(name), file.path)
  const reported = reportedIn(file, expect.fail)
  reported.of({ ...webhook, url: 'http://127.0.0.1:1/other' }).set('mail', 'failing')
  reported.save()
  expect(JSON.parse(readFileSync(file.path, 'utf8'))).toMatchObject({
    ...(JSON.parse(readFileSync(release(name), 'utf8')) as object),
    version: 1,
  })
})

it('reads the states from a file with or without a version', () => {
  const { version: _, ...unmarked } = JSON.parse(readFileSync(release('version-1'), 'utf8')) as {
    version: number
  }
  for (const content of [unmarked, { version: 1, ...unmarked }]) {
    writeFileSync(file.path, JSON.stringify(content))
    expect(reportedIn(file, expect.fail).of(webhook).get('shop')).toBe('failing')
  }
})

it('refuses a newer file, and does not overwrite one that appears later', () => {
  const lines: string[] = []
  rmSync(file.path, { force: true })
  const reported = reportedIn(file, (line) => lines.push(line))
  writeFileSync(file.path, '{"version":2}')
  expect(() => reportedIn(file, expect.fail)).toThrow(/has the format version 2/u)
  reported.save()
  expect(lines).toEqual([expect.stringContaining('has the format version 2')])
  expect(readFileSync(file.path, 'utf8')).toBe('{"version":2}')
})
