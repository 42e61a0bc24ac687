import { zstdCompressSync } from 'node:zlib'
import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { copyHistory, type HistoryOptions, historyReport, openHistory } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, readExport, readSeries, runAt, shopIn } from '../runs.ts'

/** Damage, other programs, repeated and concurrent writes, and clusters that have lost their state. */
export const describeFaults = ({ newLocation, execute, table, bytes, newerVersion }: TestBackend) =>
  describe('faults', () => {
    const zeros = bytes('00'.repeat(64))

    it('skips and reports a damaged snapshot, and replaces it with the next run', async () => {
      const location = await newLocation()
      const damages: string[] = []
      await using history = await openHistory(location, { onDamage: ({ message }) => damages.push(message) })
      await history.record(await runAt(0))
      await execute(location, `update ${table('latest')} set recording = ${zeros}`)
      const shop = await shopIn(history)
      expect(await history.latest(shop)).toBeNull()
      const next = await runAt(1)
      await history.record(next)
      expect(await history.latest(shop)).toEqual(next.recording)
      expect(damages).toEqual([expect.stringMatching(/: the snapshot of the last run is damaged\.$/)])
    })

    it('loses only the reports of one hour to a damaged one', async () => {
      const location = await newLocation()
      const damages: string[] = []
      await using history = await openHistory(location, { onDamage: ({ code }) => damages.push(code) })
      const runs = await Promise.all([0, 1, 60, 61, 62].map((minutes) => runAt(minutes)))
      const reports = runs.map(({ report }) => report)
      for (const run of runs.slice(0, 4)) await history.record(run)
      await execute(location, `update ${table('run')} set report = ${zeros} where at = ${minute(60)}`)
      for (const run of runs.slice(4)) await history.record(run)

      const exported = await readExport(history, await shopIn(history))
      expect(exported.map(({ report }) => report)).toEqual([reports[0], reports[1], null, null, reports[4]])
      expect(exported.map(({ numbers }) => numbers['nodes-serving'])).toEqual([3, 3, 3, 3, 3])
      expect(damages).toEqual(['RP1240', 'RP1240'])
      await expect(history.report(exported[2]?.id ?? '')).rejects.toMatchObject({ code: 'RP1240' })
    })

    it('exports valid JSON if a report without a checksum is damaged', async () => {
      const location = await newLocation()
      const damages: string[] = []
      await using history = await openHistory(location, { onDamage: ({ code }) => damages.push(code) })
      await history.record(await runAt(0))
      const broken = bytes(zstdCompressSync('{"run":{"id"#"1"}}').toString('hex'))
      await execute(location, `update ${table('run')} set report = ${broken}`)

      expect(await readExport(history, await shopIn(history))).toMatchObject([{ report: null }])
      expect(damages).toEqual(['RP1240'])
    })

    it('is copied without its damaged reports', async () => {
      const [from, to] = [await newLocation(), await newLocation()]
      await using history = await openHistory(from)
      for (const minutes of [0, 1, 2, 60, 61]) await history.record(await runAt(minutes))
      await execute(
        from,
        `update ${table('run')} set report = ${zeros} where at in (${minute(1)}, ${minute(60)})`,
      )
      const damages: string[] = []
      const options: HistoryOptions = { onDamage: ({ code }) => damages.push(code) }
      await Array.fromAsync(copyHistory(from, to, options))
      await using copy = await openHistory(to, options)
      const exported = await readExport(copy, await shopIn(copy))
      expect(exported.map(({ report }) => report !== null)).toEqual([true, false, true, false, false])
      expect(damages).toEqual(['RP1240', 'RP1240', 'RP1240'])
    })

    it('goes on after damage to numbers', async () => {
      const location = await newLocation()
      await using history = await openHistory(location)
      await history.record(await runAt(0))
      await execute(
        location,
        `update ${table('run')} set numbers = '{"'; update ${table('hour')} set numbers = '{"'`,
      )
      await history.record(await runAt(1))
      const shop = await shopIn(history)
      const query = { metric: 'nodes-serving', subject: null, from: 0 } as const
      expect(await readSeries(history, shop, query)).toEqual([{ at: minute(1), value: 3 }])
      expect(await history.hourlyNumbers(shop, 0)).toMatchObject([{ numbers: { 'nodes-serving': 3 } }])
    })

    it('refuses the database of another program', async () => {
      const location = await newLocation()
      await execute(location, 'create table orders (id integer)')
      await expect(openHistory(location)).rejects.toMatchObject({
        code: 'RP1241',
        message: expect.stringContaining('with the table "orders"'),
      })
      await expect(execute(location, `select * from ${table('run')}`)).rejects.toThrow(
        /no such table|does not exist/,
      )
    })

    it('refuses a history of a newer version', async () => {
      const location = await newLocation()
      await (await openHistory(location))[Symbol.asyncDispose]()
      await execute(location, newerVersion)
      await expect(openHistory(location)).rejects.toMatchObject({ code: 'RP1223' })
    })

    it('is not created for a reader', async () => {
      const location = await newLocation()
      await expect(openHistory(location, { readOnly: true })).rejects.toMatchObject({ code: 'RP1224' })
      await expect(execute(location, `select * from ${table('run')}`)).rejects.toThrow(
        /no such table|does not exist/,
      )
    })

    it('has each run once if several connections create it and record the same runs at the same time', async () => {
      const location = await newLocation()
      const runs = await Promise.all([0, 1, 2, 3].map((minutes) => runAt(minutes, { name: null })))
      const recordAll = async (order: typeof runs) => {
        await using history = await openHistory(location)
        for (const run of order) await history.record(run)
      }
      await Promise.all([runs, runs.toReversed(), runs].map(recordAll))
      await using history = await openHistory(location)
      const [cluster, ...others] = await history.clusters()
      expect(others).toEqual([])
      const exported = await readExport(history, cluster?.id ?? 0)
      expect(exported.map(({ report }) => report)).toEqual(runs.map(({ report }) => report))
      expect(await history.periods(cluster?.id ?? 0, { from: 0, kinds: ['cluster'] })).toMatchObject([
        { since: minute(0), until: minute(3), ended: null },
      ])
    })

    it('keeps any text of a cluster', async () => {
      await using history = await openHistory(await newLocation())
      const { report } = await runAt(0)
      const strange = { ...report, cluster: { ...report.cluster, name: "a\0'; drop table run; --" } }
      await history.record({ report: strange })
      expect(await history.report(report.run.id)).toEqual(strange)
    })

    it('has an event if the cluster at an address was provisioned again, but keeps another cluster apart', async () => {
      await using history = await openHistory(await newLocation())
      const provisioned = (clusterFingerprint: string, clusterName: string) => ({
        name: null,
        cluster: clusterBuilder().change(facts.nodesConfiguration, (known) => ({
          ...known,
          clusterFingerprint,
          clusterName,
        })),
      })
      await history.record(await runAt(0, provisioned('1', 'shop')))
      await history.record(await runAt(1, provisioned('2', 'mail')))
      await history.record(await runAt(2, provisioned('3', 'shop')))
      const clusters = await history.clusters()
      const reports = await Promise.all(clusters.map((cluster) => historyReport(history, cluster, minute(1))))
      expect(reports).toMatchObject([
        { cluster: 'shop', events: [{ kind: 'fingerprint', before: '1', value: '3' }] },
        { cluster: 'mail', events: [] },
      ])
    })
  })
