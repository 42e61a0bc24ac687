import type { Finding } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { evidence, found, policy } from '../../test/gates.ts'
import { gateOf } from './gate.ts'

const waiver = { id: 'w', reason: 'r', owner: null, ticket: null, expiresAt: '2026-12-24T12:00:00.000Z' }
const ban = found('low', { id: 'f-ban', keepNodesRunning: true })
const other = found('low', { id: 'f-other' })

it.each<[string, readonly Finding[], boolean, number]>([
  ['fails on a ban of any severity', [ban], true, 1],
  ['fails on a ban next to a waived finding', [ban, { ...other, waiver }], true, 1],
  ['passes on a ban that may pass', [ban], false, 0],
  ['passes on a waived ban', [{ ...ban, waiver }, other], true, 0],
  [
    'passes on a ban whose cause is waived',
    [
      { ...ban, causedBy: other.id },
      { ...other, waiver },
    ],
    true,
    0,
  ],
])('the gate for maintenance %s', (_, findings, isBanned, exitCode) => {
  expect(gateOf(evidence({ findings, isBanned }), policy({}, { gate: 'maintenance' })).gate.exitCode).toBe(
    exitCode,
  )
})
