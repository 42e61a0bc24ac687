import { expect, it } from 'vitest'
import { historyReport, openHistory } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'

const change = { key: 'nodes_config', subject: 'n1 (N1)', what: 'roles', before: 'admin', after: 'worker' }

/** What release 0.2.0 has stored in rows of its own, or in labels. */
export const describeMigration = ({ newLocation, execute, table, schemaOfRelease }: TestBackend) =>
  it('reads the rows of release 0.2.0 before and after their migration', async () => {
    const location = await newLocation()
    await execute(
      location,
      `${schemaOfRelease};
      insert into ${table('cluster')} (name) values ('shop');
      insert into ${table('run')} (id, cluster, at, profile, verdict, state, findings, numbers) values
        ('first', 1, 1000, 'default', 'ok', 'serving', 0, '{}'), ('last', 1, 9000, 'default', 'ok', 'serving', 0, '{}');
      insert into ${table('period')} values
        (1, 'outage', 'partitions', '', '5 partitions are stalled', 2000, 3000, 4000),
        (1, 'peak', 'outage partitions', '', '5', 2000, 3000, 4000),
        (1, 'metadata', '000000', '', '${JSON.stringify(change)}', 5000, 5000, 5000),
        (1, 'routine', '', '', '7', 5000, 5000, 5000);
      insert into ${table('alert_state')} values ('# workers', '{"at":1}'), ('# configurations', '[2]'), ('shop', '{}')`,
    )
    for (const readOnly of [true, false]) {
      await using history = await openHistory(location, { readOnly })
      const [shop = expect.unreachable()] = await history.clusters()
      expect(await historyReport(history, shop, 0)).toMatchObject({
        events: [{ value: '5 partitions are stalled', since: '1970-01-01T00:00:02.000Z' }, { change }],
        routineChanges: 7,
      })
    }
    await using history = await openHistory(location)
    expect(await history.periods(1, { from: 0 })).toMatchObject([
      { kind: 'outage', began: 2_000, magnitude: 5 },
      { kind: 'metadata', label: '' },
      { kind: 'routine', value: '7' },
    ])
    expect(await history.watch.changeFleet((fleet) => fleet)).toEqual({
      workers: { at: 1 },
      configurations: [2],
    })
    expect([...(await history.watch.states()).keys()]).toEqual(['shop'])
  })
