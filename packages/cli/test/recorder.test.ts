import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import { recordedSource, type Report, type RunResult } from '@restate-preflight/engine'
import { pretty, stepSummary } from '@restate-preflight/reporters'
import { clusterBuilder } from '@restate-preflight/testkit'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { openRecorder } from '../src/history/recorder.ts'
import { temporaryFolder } from './folder.ts'
import { judge } from './judge.ts'

const stderr = { isTerminal: false, width: 100, color: false }

const at = (takenAt: string, snapshot = clusterBuilder().build()): Snapshot => ({
  ...snapshot,
  takenAt,
  endedAt: takenAt,
})

const result = async (recording: Snapshot): Promise<RunResult> => ({
  report: await judge(recording),
  recording,
})

/** The time of the snapshot that a new one is compared with. */
const comparedWith = async (history: string, cluster: string | null, snapshot: Snapshot) => {
  await using recorder = openRecorder({ history, cluster, diskCapacityBytes: null }, stderr)
  const { collect } = recorder.comparing(recordedSource(snapshot))
  const collected = await collect({
    ...{ needs: new Set<string>() },
    signal: new AbortController().signal,
  })
  return valueOf(collected, facts.earlierSnapshot)?.takenAt
}

afterEach(() => {
  vi.restoreAllMocks()
})

describe('a recorded audit', () => {
  const recordAll = async (profile: string, snapshots: readonly Snapshot[]): Promise<readonly Report[]> => {
    await using folder = await temporaryFolder()
    const settings = { history: folder.file('history.db'), cluster: 'shop', diskCapacityBytes: null }
    const reports: Report[] = []
    for (const [index, snapshot] of snapshots.entries()) {
      const { report, recording } = await result(at(`2026-01-05T1${index}:00:00.000Z`, snapshot))
      await using recorder = openRecorder(settings, stderr)
      const run = { ...report.run, id: `run-${index}`, profile }
      reports.push(await recorder.record({ report: { ...report, run }, recording }, []))
    }
    return reports
  }
  const [healthy, down] = [clusterBuilder().build(), clusterBuilder().down('N3').build()]

  it('shows what has changed since the last one, in the terminal and in Markdown', async () => {
    const reports = await recordAll('audit', [healthy, healthy, down, healthy])
    const [first, same, broken, repaired] = reports.map((report) => pretty(report))
    expect(first).not.toContain('since the audit')
    expect(same).toContain('Nothing has changed since the audit of 2026-01-05 10:00 UTC.')
    expect(broken).toMatch(/Changes since the audit of 2026-01-05 11:00 UTC:\n {2}new +n3 \(N3\)/)
    expect(repaired).toMatch(/^ {2}resolved +n3 \(N3\)/m)
    expect(reports.map((report) => stepSummary(report))[2]).toContain('- **new:** n3 (N3)')
  })

  it('is the only run with a list of changes', async () => {
    expect((await recordAll('default', [healthy, down])).map(({ changes }) => changes)).toEqual([
      undefined,
      undefined,
    ])
  })
})

describe('a recorder', () => {
  it('compares a run with the last recorded one of the same cluster', async () => {
    await using folder = await temporaryFolder()
    const file = folder.file('history.db')
    const next = at('2026-01-05T13:00:00.000Z')
    expect(await comparedWith(file, null, next)).toBeUndefined()
    {
      await using recorder = openRecorder({ history: file, cluster: null, diskCapacityBytes: null }, stderr)
      await recorder.record(await result(at('2026-01-05T12:00:00.000Z')), [])
    }
    expect(await comparedWith(file, null, next)).toBe('2026-01-05T12:00:00.000Z')
    const other = clusterBuilder()
      .change(facts.nodesConfiguration, (known) => ({
        ...known,
        clusterFingerprint: '7',
        clusterName: 'mail',
      }))
      .build()
    expect(await comparedWith(file, null, at('2026-01-05T13:00:00.000Z', other))).toBeUndefined()
  })

  it('remembers lost metadata although a run was compared with another snapshot', async () => {
    await using folder = await temporaryFolder()
    const settings = { history: folder.file('history.db'), cluster: null, diskCapacityBytes: null }
    const withVersion = (version: number) =>
      clusterBuilder()
        .change(
          facts.stored,
          (digest) => digest && { ...digest, version, bodyVersion: version },
          'bifrost_config',
        )
        .build()
    const runs = [
      at('2026-01-05T12:00:00.000Z', withVersion(9)),
      withEarlierSnapshot(at('2026-01-05T13:00:00.000Z', withVersion(7)), withVersion(5)),
    ]
    for (const recording of runs) {
      await using recorder = openRecorder(settings, stderr)
      const { report } = await result(recording)
      await recorder.record(
        {
          report: { ...report, run: { ...report.run, id: recording.takenAt } },
          recording,
        },
        [],
      )
    }
    await using recorder = openRecorder(settings, stderr)
    const { collect } = recorder.comparing(recordedSource(at('2026-01-05T14:00:00.000Z', withVersion(7))))
    const collected = await collect({ needs: new Set(), signal: new AbortController().signal })
    expect(valueOf(collected, facts.earlierSnapshot)?.metadata?.versions).toMatchObject({ bifrost_config: 9 })
  })

  it('keeps the good value of edited metadata until the edit is undone', async () => {
    await using folder = await temporaryFolder()
    const settings = { history: folder.file('history.db'), cluster: null, diskCapacityBytes: null }
    const warnings: (string | undefined)[] = []
    for (const [run, columnFamily] of ['a', 'b', 'b', 'b', 'a', 'a'].entries()) {
      const cluster = clusterBuilder()
        .change(facts.stored, (stored) => stored && { ...stored, digest: columnFamily }, 'partition_table')
        .change(facts.partitionTable, (table) => ({
          ...table,
          partitions: table.partitions.map((one) => ({ ...one, columnFamily })),
        }))
      await using recorder = openRecorder(settings, stderr)
      const { collect } = recorder.comparing(
        recordedSource(at(`2026-01-05T1${run}:00:00.000Z`, cluster.build())),
      )
      const { report, recording } = await result(
        await collect({ needs: new Set(), signal: new AbortController().signal }),
      )
      await recorder.record(
        { report: { ...report, run: { ...report.run, id: `run-${run}` } }, recording },
        [],
      )
      warnings.push(report.cluster.impact.warning)
    }
    const warning = 'Do not restart any node (consistency/metadata-not-edited).'
    expect(warnings).toEqual([undefined, warning, warning, warning, undefined, undefined])
  })

  it('returns the report and prints one warning if the history cannot be used', async () => {
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    await using folder = await temporaryFolder()
    const run = await result(at('2026-01-05T12:00:00.000Z'))
    expect(await comparedWith(folder.path, null, run.recording)).toBeUndefined()
    expect(written).not.toHaveBeenCalled()
    await using recorder = openRecorder(
      { history: folder.path, cluster: null, diskCapacityBytes: null },
      stderr,
    )
    expect(await recorder.record(run, [])).toEqual(run.report)
    expect(written.mock.calls.flat()).toEqual([
      expect.stringMatching(/^The run was not recorded:\n✗ RP1221 history not accessible\n/u),
    ])
  })
})
