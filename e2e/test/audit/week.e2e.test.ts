// @module-tag depth
/** A week in fast motion. The test makes each event itself, and every way to ask for changes must name exactly those. */
import { mkdtemp } from 'node:fs/promises'
import { developerAt, type LocalCluster, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, fixture, preflight } from '../../src/preflight.ts'

const serve = (cluster: LocalCluster, ...names: readonly string[]) =>
  serveServices(
    names.map((name) =>
      service({ name, handlers: { add: async () => 1, list: async () => 2, drop: async () => 3 } }),
    ),
    cluster,
  )

/** One line for each node, without IDs, which depend on the order of the starts. */
const normalize = (lines: readonly string[]): readonly string[] =>
  lines
    .flatMap((line) => {
      const [, nodes, event] = /^(n\d \(N\d\)(?:(?:,| and) n\d \(N\d\))*) (.*)$/.exec(line) ?? []
      return nodes?.match(/n\d/g)?.map((node) => `${node} ${event}`) ?? line
    })
    .toSorted()

it.each([
  ['1.7.2', '1.7.12'],
  ['1.7.12', '1.8.1'],
] as const)('names the events of a week that begins on %s and ends on %s', async (from, to) => {
  await using cluster = await startCluster({
    version: from,
    nodes: [{}, {}, {}, { deferred: true, version: to }],
    env: { RESTATE_METADATA_UPDATE_INTERVAL: '200ms' },
  })
  const first = ['n1', 'n2', 'n3']
  const cwd = await mkdtemp(fixture('week-'))
  const { address } = cluster.node('n1')
  const env = { RESTATE_PREFLIGHT_HISTORY: 'history.db', RESTATE_PREFLIGHT_ADDRESS: address }
  const run = (line: string, ...more: string[]) => preflight([...line.split(' '), ...more], { cwd, env })
  const ask = async <Answer>(line: string, ...more: string[]) =>
    JSON.parse((await run(line, ...more, '-o', 'json')).stdout) as Answer

  const ofAudits: string[] = []
  const runs: string[] = []
  const passNight = async (nodes = first) => {
    await cluster.waitUntilServing({ nodes })
    const report = await ask<Audit>(
      `check audit --record --save-snapshot night-${runs.length}.json`,
      ...apartFromPace,
    )
    runs.push(report.run.id)
    ofAudits.push(
      ...(report.changes?.listed ?? []).filter(({ kind }) => kind === 'changed').map(({ text }) => text),
    )
  }
  const roll = async (version: typeof from | typeof to) => {
    for (const name of first) {
      await cluster.node(name).stopGracefully()
      await cluster.node(name).start({ version })
      await cluster.waitUntilServing({ nodes: first })
    }
  }
  const expectEqualCopies = async () => {
    await expect.poll(async () => (await run('metadata versions')).exitCode, eventually).toBe(0)
    for (const places of ['n1 n2', 'n2 n3', 'n3']) {
      const { exitCode, stdout } = await cluster.whileNothingMoves(() => run(`metadata diff ${places}`))
      expect(exitCode, stdout).toBe(0)
    }
  }

  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ nodes: first })
  const developer = developerAt(cluster.node('n1'))
  await using monday = await serve(cluster, 'Cart', 'Mail', 'Stock')
  await developer.register(monday)
  await passNight()
  await expectEqualCopies()

  await using tuesday = await serve(cluster, 'Cart')
  await using wednesday = await serve(cluster, 'Cart', 'Invoice')
  const releases = [await developer.register(tuesday), await developer.register(wednesday)]
  await passNight()
  await roll(from)
  await passNight()
  await roll(to)
  await passNight()
  await cluster.node('n4').start()
  await passNight([...first, 'n4'])
  await expectEqualCopies()

  const expected = [
    `revision 2 of Cart was registered (${releases[0]})`,
    `revision 3 of Cart and revision 1 of Invoice were registered (${releases[1]})`,
    ...first.flatMap((node) => [`${node} restarted`, `${node} changed from version ${from} to ${to}`]),
    'n4 joined the cluster',
  ].toSorted()
  const readLines = async (line: string) =>
    (await ask<Diff>(line)).lines.filter(({ kind }) => kind !== 'finding').map(({ text }) => text)
  const { changes } = await ask<{ changes: readonly { kind: string; text: string }[] }>(
    'metadata diff night-0.json night-4.json',
  )
  const { events } = await ask<Past>('history --metadata')
  const ways = {
    audits: ofAudits,
    diff: await readLines('diff night-0.json night-4.json'),
    'history diff ID ID': await readLines(`history diff ${runs[0]} ${runs[4]}`),
    'history diff 7d': await readLines('history diff 7d'),
    'history --metadata': events.map(({ value }) => value),
    'metadata diff': changes.filter(({ kind }) => kind !== 'routine').map(({ text }) => text),
  }
  for (const [way, lines] of Object.entries(ways)) expect.soft(normalize(lines), way).toEqual(expected)

  const week = (await run('history diff 7d')).stdout
  expect(week.split('\n').length).toBeLessThanOrEqual(18)

  await cluster.removeNode('n4')
  await cluster.node('n4').kill()
  const { stdout } = await run('check audit -s', `${address},${cluster.node('n4').address}`)
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('take it out of your configuration')
})

interface Audit {
  readonly run: { readonly id: string }
  readonly changes?: { readonly listed: readonly { readonly kind: string; readonly text: string }[] }
}

interface Diff {
  readonly lines: readonly { readonly kind: string; readonly text: string }[]
}

interface Past {
  readonly events: readonly { readonly value: string }[]
}
