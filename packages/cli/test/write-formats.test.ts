import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { PreflightError } from '@restate-preflight/core'
import { parseRecording } from '@restate-preflight/core/host'
import { formatNames } from '@restate-preflight/reporters/formats'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { writeFormats } from '../src/reports/write-formats.ts'
import { temporaryFolder } from './folder.ts'
import { judge } from './judge.ts'

const recording = new URL('./recorded/node-killed.json', import.meta.url)
const report = await judge(parseRecording(readFileSync(recording, 'utf8'), 'node-killed'))
const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))

const context = {
  flags: { detail: undefined, problems: false, verbose: false },
  stdout: { isTerminal: true, width: 100, color: true },
  plugins,
  env: {},
} as const

describe('writeFormats', () => {
  it('writes every format to its file, without colours', async () => {
    await using folder = await temporaryFolder()
    const outputs = formatNames.map((format) => ({ format, file: folder.file(format) }))
    expect(await writeFormats(outputs, report, context)).toEqual([])
    expect(readdirSync(folder.path).sort()).toEqual([...formatNames].sort())
    for (const name of formatNames) {
      const text = readFileSync(folder.file(name), 'utf8')
      expect(text).toContain('node-alive')
      expect(text).not.toContain(String.fromCharCode(27))
    }
  })

  it('adds the page of each check with a finding to SARIF', async () => {
    await using folder = await temporaryFolder()
    await writeFormats([{ format: 'sarif', file: folder.file('a.sarif') }], report, context)
    const { runs } = JSON.parse(readFileSync(folder.file('a.sarif'), 'utf8')) as {
      readonly runs: readonly { readonly tool: { readonly driver: { readonly rules: readonly Rule[] } } }[]
    }
    const rule = runs[0]?.tool.driver.rules.find(({ id }) => id === 'health/node-alive')
    expect(rule?.help.markdown).toMatch(/^# health\/node-alive\n[^]*## What to do/u)
  })

  it('writes the other files if one cannot be written, and reports that one', async () => {
    await using folder = await temporaryFolder()
    writeFileSync(folder.file('none'), 'a file, not a folder')
    const outputs = [
      { format: 'json', file: folder.file('none/a.json') },
      { format: 'nagios', file: folder.file('b.txt') },
    ] as const
    const [failure, ...others] = await writeFormats(outputs, report, context)
    expect(others).toEqual([])
    expect(PreflightError.is(failure) && failure.code).toBe('RP1205')
    expect(String(failure)).toContain(`${folder.file('none/a.json')} was not written: `)
    expect(String(failure)).not.toContain('.tmp')
    expect(readFileSync(folder.file('b.txt'), 'utf8')).toContain('high health/node-alive')
  })

  it('appends to an existing step summary', async () => {
    await using folder = await temporaryFolder()
    writeFileSync(folder.file('summary.md'), 'before\n')
    const env = { GITHUB_STEP_SUMMARY: folder.file('summary.md') }
    await writeFormats([{ format: 'github', file: folder.file('a') }], report, { ...context, env })
    await writeFormats([{ format: 'nagios', file: folder.file('b') }], report, { ...context, env })
    const summary = readFileSync(folder.file('summary.md'), 'utf8')
    expect(summary).toMatch(/^before\n## ✗ shop: n3 \(N3\) does not answer\n/u)
    expect(summary.match(/^## /gmu)).toHaveLength(1)
  })
})

interface Rule {
  readonly id: string
  readonly help: { readonly markdown: string }
}
