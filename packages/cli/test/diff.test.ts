import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  compare,
  contentsOfSnapshot,
  parseReport,
  type ComparedRun,
  type Difference,
  type NodeReport,
} from '@restate-preflight/engine'
import type { Recording } from '@restate-preflight/core/host'
import { afterAll, describe, expect, it } from 'vitest'
import { makeCapture } from '../src/commands/capture/make-capture.ts'
import { readSide, type SideContext } from '../src/commands/diff/side.ts'
import { readRecording } from '../src/connect/source.ts'
import { judge } from './judge.ts'
import { recordingOf, scenarios } from './scenarios.ts'

const folder = mkdtempSync(join(tmpdir(), 'preflight-diff-'))
afterAll(() => rmSync(folder, { recursive: true }))

const side = async (recording: Recording): Promise<ComparedRun> => ({
  name: 'a snapshot',
  kind: 'snapshot',
  report: await judge(recording),
  contents: contentsOfSnapshot(recording),
})

const redacted = async (recording: Recording, keyFile?: string): Promise<Recording> => {
  const tool = { name: 'restate-preflight', version: '0.0.0' }
  const { text } = makeCapture(recording, { tool, redaction: 'token', maxBytes: 2 ** 24, keyFile })
  const file = join(folder, 'capture.json')
  writeFileSync(file, text)
  return readRecording(file)
}

const words = (differences: readonly Difference[]) =>
  differences.map(({ area, id, what, before, after }) => `${area} ${id} ${what}: ${before} → ${after}`)

describe.each(scenarios)('%s', (scenario) => {
  const recording = recordingOf(scenario)

  it('does not differ from itself or from its report', async () => {
    const whole = await side(recording)
    expect(compare(whole, whole).differences).toEqual([])
    const report = parseReport(JSON.stringify(whole.report), 'a report')
    expect(compare(whole, { ...whole, kind: 'report', report, contents: null }).differences).toEqual([])
  })

  it('does not differ from its capture, whose names cannot be compared', async () => {
    const { differences, notCompared } = compare(await side(recording), await side(await redacted(recording)))
    // The reasons that operators gave are replaced, like names.
    expect(differences.filter(({ what }) => !/policy$/.test(what))).toEqual([])
    expect(notCompared).toContain(
      'names and addresses, because they were replaced differently in the captures',
    )
  })
})

describe('two snapshots', () => {
  it('differ in what changed in the cluster', async () => {
    const [before, after] = await Promise.all(
      ['healthy', 'node-killed'].map((name) => side(recordingOf(name))),
    )
    if (before === undefined || after === undefined) throw new Error('both are recorded')
    const { differences, sameCluster } = compare(before, after)
    expect(sameCluster).toBe(true)
    expect(words(differences)).toEqual(
      expect.arrayContaining([
        'cluster cluster state: serving → degraded',
        'node N3 state: serving → unreachable',
      ]),
    )
    const found = differences.filter(({ area, before: old }) => area === 'finding' && old === null)
    expect(found.map(({ id }) => id)).toContain('health/node-alive:no-answer:node=N3')
  })

  it('differ in the address that a node advertises, and not in how the user has spelled it', async () => {
    const report = await judge(recordingOf('healthy'))
    const changedBy = (change: (node: NodeReport) => NodeReport) => {
      const other = { ...report, cluster: { ...report.cluster, nodes: report.cluster.nodes.map(change) } }
      const [before, after] = [report, other].map(
        (one) => ({ name: '', kind: 'report', report: one, contents: null }) as const,
      )
      return new Set(compare(before!, after!).differences.map(({ what }) => what))
    }
    const address = 'http://localhost:5122'
    expect(changedBy((node) => ({ ...node, address }))).toEqual(new Set())
    expect(changedBy((node) => ({ ...node, registered: { ...node.registered!, address } }))).toEqual(
      new Set(['address']),
    )
  })

  it('are compared by name if their tokens come from the same key', async () => {
    const key = join(folder, 'a.key')
    writeFileSync(key, 'sixteen bytes or more')
    const recording = recordingOf('healthy')
    const moved = JSON.parse(
      JSON.stringify(recording).replaceAll('"location":""', '"location":"eu.a"'),
    ) as Recording
    const { differences, notCompared } = compare(
      await side(await redacted(recording, key)),
      await side(await redacted(moved, key)),
    )
    expect(notCompared).toEqual([])
    expect(words(differences).filter((text) => !text.startsWith('node'))).toEqual([])
    expect(differences.map(({ id, what, after }) => [id, what, after])).toEqual(
      ['N1', 'N2', 'N3'].map((id) => [
        id,
        'location',
        expect.stringMatching(/^l-[0-9a-f]{12}\.l-[0-9a-f]{12}$/),
      ]),
    )
  })

  it('differ only in what was read if no node answered for one of them', async () => {
    const { differences, notCompared } = compare(
      await side(recordingOf('healthy')),
      await side(recordingOf('no-contact')),
    )
    expect(words(differences)).toEqual(['cluster cluster state: serving → no-contact'])
    expect(notCompared).toEqual(['nodes and their data, because no node of a snapshot answered'])
  })

  it('are reported as different clusters', async () => {
    const { sameCluster } = compare(
      await side(recordingOf('healthy')),
      await side(recordingOf('containers-healed')),
    )
    expect(sameCluster).toBe(false)
  })
})

describe('a report', () => {
  it.each<[string, string, string]>([
    ['cut off', '{"schemaVersion": "2.0', 'RP1202'],
    ['something else', '{"schemaVersion": "2.0.0"}', 'RP1214'],
    ['a file with a newer schema', '{"schemaVersion": "3.0.0"}', 'RP1214'],
  ])('is refused if it is %s', (_, text, code) => {
    expect(() => parseReport(text, 'a file')).toThrow(expect.objectContaining({ code }))
  })
})

it('shows how to read a cluster if an address is given as a file', async () => {
  await expect(readSide('http://n1:5122', {} as SideContext)).rejects.toThrow(
    '"http://n1:5122" is not a file. To read a cluster, use @http://n1:5122.',
  )
})
