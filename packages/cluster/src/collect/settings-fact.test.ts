import { actionsFor } from '@restate-preflight/core/host'
import type { Contact } from './contact.ts'
import { expect, it } from 'vitest'
import { settingsFact } from './settings-fact.ts'

const at = '2026-11-23T10:00:00.000Z'
const url = 'http://10.0.0.1:5122'
const via = { session: { address: { url } } } as Contact

/** The fact for N2 if the queried node got this message instead of the settings. */
const told = (message: string, byNode = new Map()) =>
  settingsFact(
    {
      via,
      reply: {
        ok: true,
        value: { byNode, raw: new Map(), etcd: [], warnings: [{ node: 'N2', message }] },
        askedAt: at,
        readAt: at,
        tookMs: 1,
      },
    },
    { startedAt: at, endedAt: at },
    { keyOf: () => 'N1', own: [via] },
    { id: 2, name: 'n1' } as Parameters<typeof settingsFact>[3],
  )

const tryAgain = /^Try again. If the error persists, check n1 \(N2\) and its network connection.$/

it.each([
  [
    'No such scanner 17. This could be an expired scanner due to a slow scan with no activity.',
    'RP4012',
    tryAgain,
  ],
  ['cannot open remote scanner; connection lost to N2:1', 'RP4012', tryAgain],
  ['External error: connection closed', 'RP4012', tryAgain],
  ['Internal error: Unable to open a remote scanner.', 'RP3002', /./],
  ['connect throttled', 'RP4011', /./],
  ['something else', 'RP4099', /./],
])('gives the reason why the settings of a node are unknown: %s', (warning, code, advice) => {
  const fact = told(warning)
  if (fact.status === 'collected') throw new Error('the settings are unavailable')
  expect(fact.error).toMatchObject({
    code,
    target: 'N2',
    message: `${url} could not read the settings of n1 (N2): ${warning}`,
  })
  expect(actionsFor(fact.error)).toEqual([{ text: expect.stringMatching(advice) }])
})

it('leaves out that a node that was suspended is a bug in DataFusion', () => {
  const fact = told(
    'Internal error: No such scanner. It could have expired due to a long period of inactivity..\n' +
      "This issue was likely caused by a bug in DataFusion's code. Please help us to resolve this by filing a bug report",
  )
  expect(fact).toMatchObject({
    error: {
      message: `${url} could not read the settings of n1 (N2): Internal error: No such scanner. It could have expired due to a long period of inactivity`,
    },
  })
})

it('does not take the rows before a scan broke off for all settings of the node', () => {
  expect(told('External error: connection closed', new Map([[2, { 'cluster-name': 'shop' }]])).status).toBe(
    'unavailable',
  )
})
