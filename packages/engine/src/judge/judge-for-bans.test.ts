import { defineCheck, facts, type FindingDraft } from '@restate-preflight/core'
import type { Judgement } from '@restate-preflight/core/host'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { judgeWithBans } from './judge-for-bans.ts'

const check = defineCheck({
  id: 'test/guard',
  should: 'nodes can restart',
  facts: { logs: facts.logs },
  messages: { ban: { summary: 'A value is damaged', keepNodesRunning: true } },
  run: () => undefined,
})

const snapshot = clusterBuilder().build()
const history = {
  comparison: { history: 'history.db', runAt: null, error: null },
  earlier: clusterBuilder().build(),
}

/** Messages that start with `ban` forbid restarts. */
const judgement = (messages: readonly string[]): Judgement => {
  const drafts = messages.map(
    (message) =>
      ({ message, texts: { keepNodesRunning: message.startsWith('ban') } }) as unknown as FindingDraft,
  )
  return {
    target: { kind: 'cluster', id: 'cluster' },
    outcome: drafts.length === 0 ? { kind: 'pass' } : { kind: 'finding', drafts },
  }
}

it.each<[string, readonly string[], readonly string[], readonly string[]]>([
  ['no other finding', [], ['note'], []],
  ['a ban, and keeps the other findings', ['note'], ['ban-a'], ['ban-a', 'note']],
  ['no ban twice', ['ban-a', 'note'], ['ban-a', 'ban-b'], ['ban-a', 'ban-b', 'note']],
])('the history adds %s', (_, alone, compared, expected) => {
  const planned = { check, required: true, options: {}, history }
  expect(judgeWithBans(planned, snapshot, (own) => [judgement(own === snapshot ? alone : compared)])).toEqual(
    [judgement(expected)],
  )
})
