import { readFileSync, writeFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { toErrorRecord } from '@restate-preflight/core/host'
import { temporaryFolder } from './folder.ts'
import { beforeEach, describe, expect, it, vi } from 'vitest'

let stderr = ''
// The translation remembers the settings and the notices of its process.
beforeEach(() => {
  vi.resetModules()
  stderr = ''
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    stderr += String(text)
    return true
  })
  return () => write.mockRestore()
})

const translate = async (line: string): Promise<string> =>
  (await import('../src/dispatch/command-line.ts')).translateCommandLine(line.split(' ')).join(' ')
const release = (name: string): Buffer =>
  readFileSync(new URL(`../../../e2e/fixtures/releases/5edecae/${name}`, import.meta.url))

describe('an earlier command line', () => {
  it.each([
    ['checks show health/node-alive', 'explain health/node-alive', 'Use: explain'],
    ['waiver expire disk', 'waiver remove disk', 'Use: waiver remove'],
    ['waiver add --expires=2027-01-01T00:00:00Z', 'waiver add --until 2027-01-01T00:00:00Z', '--until'],
    ['baseline write --help', 'waiver add --help', 'waiver add --all'],
    ['check --isolate audit', 'check audit', 'no effect'],
    ['plugin list --no-isolate', 'plugin list', 'no effect'],
    ['capture --budget rpcs=10 -S', 'capture -S', 'Use a profile'],
    ['status --detail developer', 'status -v', 'Use -v'],
    ['check --detail=operator', 'check', 'no effect'],
    ['check --timeout 30000', 'check --timeout 30000ms', 'Write 30000ms'],
    ['wait --rpc-timeout=500', 'wait --rpc-timeout 500ms', 'Write 500ms'],
    ['status --connect-timeout 500', 'status --connect-timeout 500ms', 'Write 500ms'],
    ['check --skip waivers/*,health/*', 'check --skip health/*', 'waivers/*'],
    ['gate --baseline b.json --gate-on new -- deploy', 'gate -- deploy', 'waiver add --all'],
  ])('%s is %s', async (earlier, current, advice) => {
    expect(await translate(earlier)).toBe(current)
    expect(stderr).toMatch(/^Deprecated: .*\n$/u)
    expect(stderr).toContain(advice)
  })

  it.each([
    'check pre-deploy --timeout 30s --skip health/* -o json',
    'gate -- deploy --isolate --timeout 30 --baseline x',
    'wait --timeout 30',
    'check --timeout 0',
    'check --expires 2027-01-01',
    'waiver add --reason --isolate-it',
    'constructor',
  ])('%s stays as it is', async (line) => {
    expect(await translate(line)).toBe(line)
    expect(stderr).toBe('')
  })

  it.each([
    ['check --baseline', 'expects a value'],
    ['check --baseline --gate-on new', 'expects a value'],
    ['check --gate-on old', 'Use new or all'],
  ])('%s is refused', async (line, message) => {
    await expect(translate(line)).rejects.toThrow(message)
  })

  it.each([
    ['plugins', 'with npm'],
    ['plugins -o json', 'plugin list'],
    ['plugins install acme', 'with npm'],
    ['plugins uninstall acme', 'with npm'],
    ['plugin verify ./acme.ts', 'pluginTester'],
    ['report sign report.json', 'cosign'],
    ['report verify report.json', 'cosign'],
  ])('%s names what to use', async (line, advice) => {
    const error: unknown = await translate(line).catch((thrown: unknown) => thrown)
    expect(toErrorRecord(error)).toMatchObject({
      code: 'RP1040',
      actions: [{ text: expect.stringContaining(advice) }],
    })
  })
})

describe('a baseline', () => {
  const baseline = JSON.parse(release('baseline.json').toString()) as { findings: object[] }

  it('accepts the findings of one kind together', async () => {
    const { parseBaseline, waiversIn } = await import('../src/compat/baseline.ts')
    const second = { ...baseline.findings[0], severity: 'low', targets: [{ kind: 'node', id: 'N2' }] }
    const text = JSON.stringify({ ...baseline, findings: [...baseline.findings, second] })
    expect(waiversIn(parseBaseline(text, 'b.json'))).toMatchObject([
      {
        severity: 'high',
        maxMagnitude: 2,
        targets: [{ id: 'N3' }, { id: 'N2' }],
        cluster: '10674283740549740217',
      },
    ])
  })

  it('leaves out findings that were transient', async () => {
    const { baselineOf } = await import('../src/compat/baseline.ts')
    const findings = ['transient', 'confirmed'].map((confirmation) => ({ check: confirmation, confirmation }))
    const report = { run: {}, tool: {}, cluster: {}, findings } as unknown as Parameters<typeof baselineOf>[0]
    expect(baselineOf(report).findings.map(({ check }) => check)).toEqual(['confirmed'])
  })

  it.each([
    ['waivers: []', 'RP1226'],
    [JSON.stringify({ ...baseline, findings: [null] }), 'RP1226'],
    ...[{ message: null }, { targets: [{ kind: 'node', id: 'N2' }, null] }].map((damage) => [
      JSON.stringify({
        ...baseline,
        findings: [baseline.findings[0], { ...baseline.findings[0], ...damage }],
      }),
      'RP1226',
    ]),
    [JSON.stringify({ ...baseline, schemaVersion: 2 }), 'RP1225'],
  ])('is refused if it is invalid or newer (%#)', async (text, code) => {
    const { parseBaseline } = await import('../src/compat/baseline.ts')
    expect(() => parseBaseline(text, 'b.json')).toThrow(expect.objectContaining({ code }))
  })
})

describe('a report 1.0.0', () => {
  const text = gunzipSync(release('down.report.json.gz')).toString()
  const parse = async (content: string) =>
    (await import('../src/compat/files.ts')).parseAnyReport(content, 'r.json')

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

  it('accepts what its baseline knew, but only with --gate-on new', async () => {
    const known = text.replace(/("waived": null,\s+"baseline": )null/u, '$1"unchanged"')
    expect((await parse(known)).findings[0]?.waiver).toBeNull()
    await translate('gate --gate-on new')
    expect((await parse(known)).findings[0]?.waiver).toMatchObject({ id: 'baseline' })
  })

  it.each([
    ['{ "schemaVersion": "1.0.0" }', 'RP1214'],
    [text.replace('"symptom"', '"other"'), 'RP1214'],
    [text.slice(0, 500), 'RP1202'],
  ])('is refused if it is incomplete (%#)', async (content, code) => {
    await expect(parse(content)).rejects.toMatchObject({ code })
  })
})

it('runs `waiver prune` of earlier versions', async () => {
  await using folder = await temporaryFolder()
  const file = folder.file('waivers.yaml')
  const waiver = {
    id: 'past',
    check: 'health/node-alive',
    reason: 'a disk is ordered',
    expires: '2020-01-01',
  }
  writeFileSync(file, JSON.stringify({ waivers: [waiver] }))
  using _stdout = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  const { runCommandLine } = await import('../src/dispatch/command-line.ts')
  const pjson = { name: 'test', version: '0.0.0', oclif: {} }
  await runCommandLine(['waiver', 'prune', '--waivers', file], { root: folder.path, pjson })
  expect(readFileSync(file, 'utf8')).not.toContain('past')
})
