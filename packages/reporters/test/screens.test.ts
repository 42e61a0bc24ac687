import { fileURLToPath } from 'node:url'
import { nodeStates, severities } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { describe, expect, it } from 'vitest'
import { pretty, statusPretty, type ReporterOptions } from '../src/index.ts'
import { stateMarks } from '../src/pretty/header.ts'
import { outcomeMarks, severityMarks } from '../src/screen/marks.ts'
import type { ScreenMark } from '../src/screen/page.ts'
import { reviewMarks } from '../src/pretty/review.ts'
import { scenarios } from './scenarios.ts'
import { states } from './states.ts'

/** What users see for each state of a cluster. Run `npm run golden` to update it, then review the diff line by line. */
const golden = (name: string) => fileURLToPath(new URL(`golden/states/${name}.txt`, import.meta.url))

const widths = [60, 80, 120] as const
const commands = { status: statusPretty, check: pretty } as const

const escape = String.fromCharCode(27)
const withoutColours = (text: string): string => text.replaceAll(new RegExp(`${escape}\\[[0-9;]*m`, 'g'), '')

describe.each(states)('the screens of a cluster that is %s', (state, report) => {
  it('show this state', () => {
    expect(report.cluster.lifecycle.state).toBe(state)
  })

  it('match the golden file', async () => {
    const screens = Object.entries(commands).flatMap(([name, command]) =>
      widths.map((width) => `${`── ${name} `.padEnd(width, '─')}\n${command(report, { width })}`),
    )
    await expect(screens.join('\n')).toMatchFileSnapshot(golden(state))
  })
})

const reports: readonly (readonly [string, Report])[] = [
  ...states,
  ...Object.entries(scenarios).map(([name, build]) => [name, build()] as const),
]

const everyWay: readonly ReporterOptions[] = [60, 80, 100, 120].flatMap((width) =>
  [{}, { verbose: true }, { problemsOnly: true }].map((more) => ({ width, ...more })),
)

describe.each(reports)('any screen of %s', (_, report) => {
  it('has the same text with and without colours', () => {
    for (const options of everyWay) {
      for (const command of Object.values(commands)) {
        expect(withoutColours(command(report, { ...options, color: true }))).toBe(command(report, options))
      }
    }
  })

  it('fits the width, except for words that cannot be broken', () => {
    for (const options of everyWay) {
      for (const command of Object.values(commands)) {
        const lines = command(report, options)
          .replaceAll(/\\\n +/g, '')
          .split('\n')
        const tooLong = lines.filter((line) => line.length > (options.width ?? 0) && !isUnbreakable(line))
        expect(tooLong).toEqual([])
      }
    }
  })
})

/** A command on its own line, or a label that is followed only by an address, an ID, or a command in backticks. */
const isUnbreakable = (line: string): boolean =>
  /^ +(?:restat\S+|export) /.test(line) || /^(?:\s*\S+\s{2,})?\s*(?:`[^`]+`|\S+)[^\s`]*$/.test(line)

describe('marks', () => {
  it.each<readonly [string, Readonly<Record<string, ScreenMark>>]>([
    ['severities and outcomes', { ...severityMarks, ...outcomeMarks }],
    ['review lines', reviewMarks],
  ])('of %s have different words, not only different colours', (_, marks) => {
    const words = Object.values(marks).map(({ word }) => word)
    expect(new Set(words).size).toBe(words.length)
    expect(words.every((word) => word !== '')).toBe(true)
  })

  it('never have the same glyph for good and for bad', () => {
    const marks = [severityMarks, outcomeMarks, stateMarks, reviewMarks].flatMap((group) =>
      Object.values<Pick<ScreenMark, 'glyph' | 'tone'>>(group),
    )
    const tonesOf = Map.groupBy(marks, ({ glyph }) => glyph)
    for (const own of tonesOf.values()) {
      const tones = new Set(own.map(({ tone }) => tone))
      expect(tones.has('good') && tones.size > 1).toBe(false)
    }
  })

  it('have a word for every severity and every state of a node', () => {
    expect(Object.keys(severityMarks).sort()).toEqual([...severities].sort())
    for (const state of nodeStates) {
      const [first, ...rest] = healthy().cluster.nodes
      if (first === undefined) throw new Error('the healthy cluster has nodes')
      const cluster = { ...healthy().cluster, nodes: [{ ...first, state, because: 'so' }, ...rest] }
      expect(statusPretty({ ...healthy(), cluster })).toMatch(new RegExp(`${first.id}\\).*\\b${state}\\b`))
    }
  })
})

const healthy = (): Report => {
  const build = scenarios['healthy']
  if (build === undefined) throw new Error('there is a healthy scenario')
  return build()
}

describe('the consequences of a finding', () => {
  const report = (name: 'folded') => scenarios[name]?.() ?? healthy()

  it('are summarised in one line below the findings', () => {
    const text = pretty(report('folded'))
    expect(text).toContain('also explains 3 more findings (-v lists them).')
    expect(text).not.toContain('The admin role of n3 (N3)')
  })

  it('are shown with -v, with their cause', () => {
    const text = pretty(report('folded'), { verbose: true })
    expect(text).toContain('FOLDED  The admin role of n3 (N3) is starting-up.')
    expect(text.match(/^ +caused by health\/node-alive$/gm)).toHaveLength(3)
  })
})

describe('-q', () => {
  it('shows one line for a check and nothing for a status if all is well', () => {
    expect(pretty(healthy(), { problemsOnly: true }).trimEnd().split('\n')).toHaveLength(1)
    expect(statusPretty(healthy(), { problemsOnly: true })).toBe('')
  })
})
