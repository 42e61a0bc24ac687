import { isCounted } from '@restate-preflight/core/host'
import { gateAgain } from '@restate-preflight/engine'
import { HtmlValidate } from 'html-validate'
import { parse, type DefaultTreeAdapterTypes, type ParserError } from 'parse5'
import { describe, expect, it } from 'vitest'
import { html } from '../../src/html/html.ts'
import { everyReport, hostile, large, mixed } from './reports.ts'

type Node = DefaultTreeAdapterTypes.Node
type Element = DefaultTreeAdapterTypes.Element

const nodesIn = (node: Node): readonly Node[] => [
  node,
  ...('childNodes' in node ? node.childNodes.flatMap(nodesIn) : []),
]

const elementsIn = (text: string): readonly Element[] =>
  nodesIn(parse(text)).filter((node): node is Element => 'tagName' in node)

const attributesOf = ({ attrs }: Element): Readonly<Record<string, string>> =>
  Object.fromEntries(attrs.map(({ name, value }) => [name, value]))

const textOf = (node: Node): string =>
  nodesIn(node)
    .flatMap((inner) => (inner.nodeName === '#text' && 'value' in inner ? [inner.value] : []))
    .join('')

/** Without the rules about style: void tags with a slash, tabindex on scrollable regions, and styles in the page. */
const validator = new HtmlValidate({
  extends: ['html-validate:standard', 'html-validate:a11y', 'html-validate:document'],
  rules: { 'void-style': 'off', 'no-inline-style': 'error', 'require-sri': 'error' },
})

describe.each(everyReport)('the HTML of %s', (_, report) => {
  it('is valid HTML', async () => {
    const errors: ParserError[] = []
    parse(html(report), { onParseError: (error) => errors.push(error) })
    expect(errors).toEqual([])
    const { results } = await validator.validateString(html(report))
    const messages = results.flatMap(({ messages: own }) => own)
    expect(messages.map(({ ruleId, line, message }) => `${ruleId} ${line}: ${message}`)).toEqual([])
  })

  it('contains no scripts and loads nothing', () => {
    for (const element of elementsIn(html(report))) {
      expect(['script', 'img', 'iframe', 'link', 'object', 'embed', 'form', 'base']).not.toContain(
        element.tagName,
      )
      for (const [name, value] of Object.entries(attributesOf(element))) {
        expect(name).not.toMatch(/^on|^style$|src/u)
        if (name === 'href') expect(value).toMatch(/^#[a-z]+$/u)
      }
    }
  })

  it('has one top-level heading, captions, and a table of contents with working links', () => {
    const elements = elementsIn(html(report))
    const named = (name: string) => elements.filter(({ tagName }) => tagName === name)
    expect(named('h1')).toHaveLength(1)
    for (const table of named('table'))
      expect(nodesIn(table).filter(({ nodeName }) => nodeName === 'caption')).toHaveLength(1)
    const ids = elements.map((element) => attributesOf(element)['id'])
    for (const link of named('a')) expect(ids).toContain(attributesOf(link)['href']?.slice(1))
  })

  it('contains the exit code, each finding and each state of a node', () => {
    const text = textOf(parse(html(report)))
    expect(text).toContain(`exit ${report.gate.exitCode}`)
    for (const { check } of report.findings) expect(text).toContain(check)
    for (const { state } of report.cluster.nodes) expect(text).toContain(state)
  })
})

describe('HTML', () => {
  it('marks waived, transient and folded findings as not counted', () => {
    const text = textOf(parse(html(mixed())))
    expect(text.match(/Waived until |Gone on the re-check|Cause: /gu)).toHaveLength(3)
    expect(text).toContain('Waived until 2026-03-01 00:00 UTC by w-1')
  })

  it.each([
    ['required', true, 'yes'],
    ['required', false, 'no'],
    ['any', false, 'yes'],
    ['never', true, 'no'],
  ] as const)(
    'shows whether its gate, with fail-on-unknown %s, waits for unknown checks: required %s, %s',
    (failOnUnknown, required, word) => {
      const report = mixed()
      const checks = report.checks.map((check) => ({
        ...check,
        required,
        targets: { ...check.targets, judged: 0 },
      }))
      const judged = gateAgain({ ...report, checks }, { failOn: 'high', failOnUnknown }, { nowMs: 0 })
      const cells = elementsIn(html(judged)).filter((element) => attributesOf(element)['class'] === 'awaited')
      expect(new Set(cells.map(textOf))).toEqual(new Set([word]))
    },
  )

  it('gives a reason once, and collapses only the optional steps', () => {
    const report = mixed()
    const reason = { rule: 'fail-on', checks: [], text: 'the same reason' }
    const actions = [{ text: 'Do this.' }, { text: 'Or that.', optional: true }] as const
    const page = html({
      ...report,
      gate: { ...report.gate, reasons: [reason, reason, reason] },
      findings: [{ ...report.findings.find(isCounted)!, actions }],
    })
    expect(page.match(/the same reason/gu)).toHaveLength(1)
    const collapsed = elementsIn(page)
      .filter((element) => element.tagName === 'details' && !('open' in attributesOf(element)))
      .map(textOf)
      .join()
    expect(page).toContain('Do this.')
    expect(actions.map(({ text }) => collapsed.includes(text))).toEqual([false, true])
  })

  it('shows hostile text as text', () => {
    const page = html(hostile())
    expect(page).not.toContain('<script')
    expect(textOf(parse(page))).toContain('<script>alert(1)</script><img src=x onerror=alert(1)>]]>&amp;')
  })

  it('stays small for 200 nodes and 10,000 findings, and says what was left out', () => {
    const page = html(large())
    expect(page.length).toBeLessThan(600_000)
    expect(page).toContain('9900 more findings are not shown')
  })
})
