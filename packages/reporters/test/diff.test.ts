import { compare, type ComparedRun, type Report } from '@restate-preflight/engine'
import { describe, expect, it } from 'vitest'
import { diffMarkdown, diffPretty } from '../src/index.ts'
import { scenarios } from './scenarios.ts'

const report = (name: string): Report => {
  const build = scenarios[name]
  if (build === undefined) throw new Error(`there is no scenario ${name}`)
  return build()
}

const side = (name: string, change: (report: Report) => Report = (same) => same): ComparedRun => {
  const built = change(report(name))
  return {
    name: `the report ${name}.json of ${built.run.endedAt}`,
    kind: 'report',
    report: built,
    contents: null,
  }
}

const elsewhere = (built: Report): Report => ({
  ...built,
  cluster: { ...built.cluster, name: 'another', fingerprint: '7' },
})

const diffs = {
  'node-down': compare(side('healthy'), side('node-down')),
  'node-back': compare(side('node-down'), side('healthy')),
  nothing: compare(side('healthy'), side('healthy')),
  'another-cluster': compare(side('healthy'), side('healthy', elsewhere)),
}

describe.each(Object.entries(diffs))('the difference %s', (name, diff) => {
  it.each([60, 100])('matches the golden file in %i columns', async (width) => {
    const text = diffPretty(diff, { width })
    expect(text.split('\n').filter((line) => line.length > width)).toEqual([])
    await expect(text).toMatchFileSnapshot(`./golden/diff/${name}.${width}.txt`)
  })
})

it('keeps the text of a finding as text in Markdown', async () => {
  const hostile = (built: Report): Report => ({
    ...built,
    findings: built.findings.map((finding) => ({ ...finding, summary: `<b>${finding.summary}</b> [a](b)` })),
  })
  const text = diffMarkdown(compare(side('healthy'), side('node-down', hostile)))
  expect(text).not.toMatch(/(?<!\\)(?:<b>|\[a\]\()/)
  await expect(text).toMatchFileSnapshot('./golden/diff/node-down.md')
})
