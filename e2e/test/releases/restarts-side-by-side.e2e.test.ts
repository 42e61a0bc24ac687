// @module-tag side-by-side
/**
 * Lets an earlier release record a history of each healthy set-up. Both releases must then allow restarts, and make them.
 * To age a history, the clock of the command that records it is set back. The clocks of the servers are right.
 */
import { cp, mkdtemp } from 'node:fs/promises'
import { type RunnableVersion, serveRestarts, type ServerVersion } from '@restate-preflight/local-cluster'
import { wrongClock } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { fixture } from '../../src/preflight.ts'
import { setups } from '../gate/healthy-setups.ts'
import { type Shop, startShop } from '../gate/shop.ts'
import { drainWest } from '../gate/two-regions.ts'
import type { WayIn } from '../gate/ways-in.ts'
import { installEarlier, lacksEarlier } from './earlier-release.ts'

const hourMs = 3_600_000
const ages = [
  { age: 'an hour', ageMs: hourMs },
  { age: 'a month', ageMs: 31 * 24 * hourMs },
]
const versionBefore: Readonly<Record<ServerVersion, RunnableVersion>> = {
  '1.8.1': '1.7.12',
  '1.7.12': '1.6.2',
  '1.6.2': '1.6.1',
}

interface History {
  /** It has the history in its default place. */
  readonly folder: string
  readonly ageMs: number
}

let earlierProgram: string

const asUser =
  (folder: string, flags: readonly string[] = [], ageMs = 0): WayIn =>
  async ({ address }) => ({
    flags: ['-s', address, ...flags],
    cwd: folder,
    env: { XDG_STATE_HOME: folder, ...wrongClock(-ageMs) },
  })

/** Records two audits, so that the last one has been compared too. */
const recordHistory = async (shop: Shop, ageMs: number): Promise<History> => {
  const folder = await mkdtemp(fixture('history-'))
  for (const earlierMs of [hourMs, 0])
    await shop.run('check audit --record', asUser(folder, [], ageMs + earlierMs), earlierProgram)
  return { folder, ageMs }
}

/** Runs a line with a copy of the history, because a recorded run would make it new. */
const run = async (
  shop: Shop,
  history: History,
  line: string,
  flags: readonly string[],
  program?: string,
) => {
  const folder = await mkdtemp(fixture('user-'))
  await cp(history.folder, folder, { recursive: true })
  const pause = shop.cluster.nodes.length === 1 && !line.startsWith('gate ') ? ['--downtime', '2m'] : []
  const wait = line.startsWith('plan ') ? '2m' : '30s'
  return shop.run(line, asUser(folder, ['--wait', wait, ...pause, ...flags]), program)
}

/** The exit code of the earlier release is only printed, because it can be a false alarm that has ended. */
const expectYes = async (shop: Shop, history: History, line: string, flags: readonly string[] = []) => {
  const earlier = await run(shop, history, line, flags, earlierProgram)
  const today = await run(shop, history, line, flags)
  console.log(`exit code ${earlier.exitCode} → ${today.exitCode}`)
  expect(today.exitCode, today.text).toBe(0)
  if (line.endsWith('--record')) return
  const [, comparedAt = ''] = /Compared with the run of (.+? UTC)/.exec(today.text) ?? []
  expect(Date.now() - Date.parse(comparedAt), today.text).toBeGreaterThan(history.ageMs)
}

const expectRestarts = async (shop: Shop, history: History): Promise<void> => {
  await using restarts = await serveRestarts(shop.cluster)
  await expectYes(shop, history, 'plan rolling-restart', ['--run', restarts.command])
  await expect(shop.developer.call('Cart/add')).resolves.toBe(1)
}

// Skipped only without EARLIER_PACKAGE, which the output shows, and never with CI=true.
describe.skipIf(lacksEarlier())('restarts with the history of an earlier release', () => {
  beforeAll(async () => void (earlierProgram = await installEarlier()))

  describe.for(setups)('Restate $version with $title', (setup) => {
    const lines = ['can-i restart n1', 'gate maintenance', 'gate maintenance --record']
    if (setup.nodes > 1) lines.push('can-i stop n1')

    describe('since its start', () => {
      const running = new AsyncDisposableStack()
      let shop: Shop
      beforeAll(async () => void (shop = await startShop(setup, running)))
      afterAll(() => running.disposeAsync())

      describe.for(ages)('and a history that is $age old', ({ ageMs }) => {
        let history: History
        beforeAll(async () => void (history = await recordHistory(shop, ageMs)))

        it.for(lines)('%s', (line) => expectYes(shop, history, line))
        it('plan rolling-restart', () => expectRestarts(shop, history))
      })

      if (setup.drainedRows !== undefined)
        it('and a history from before one region was drained', async () => {
          const history = await recordHistory(shop, hourMs)
          await drainWest(shop.cluster)
          for (const line of lines) await expectYes(shop, history, line)
        })
    })

    describe(`and a history from before its upgrade from ${versionBefore[setup.version]}`, () => {
      const running = new AsyncDisposableStack()
      let shop: Shop
      let history: History
      beforeAll(async () => {
        shop = await startShop({ ...setup, version: versionBefore[setup.version] }, running)
        history = await recordHistory(shop, 0)
      })
      afterAll(() => running.disposeAsync())

      it('plan upgrade', async () => {
        const line = `plan upgrade --to ${setup.version}`
        await using upgrades = await serveRestarts(shop.cluster, { version: setup.version })
        const earlier = await run(shop, history, line, [], earlierProgram)
        const today = await run(shop, history, line, ['--run', upgrades.command])
        console.log(`exit code ${earlier.exitCode} → ${today.exitCode}`)
        expect(today.exitCode, today.text).toBe(0)
      })

      it.for(lines)('%s', (line) => expectYes(shop, history, line))
      it('plan rolling-restart', () => expectRestarts(shop, history))
    })
  })
})
