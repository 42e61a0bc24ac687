import { describe, expect, it } from 'vitest'
import { toAction } from '../advice/action.ts'
import { commandText } from '../advice/command.ts'
import { changeCalls, stepsToMove } from './call-commands.ts'
import { type CallQuery, selectionSql } from './selection.ts'

const asOf = '2026-01-01T12:00:00.000Z'
const add = { service: 'Cart', handler: 'add' }
const whereOf = (query: CallQuery) => selectionSql(query).replace(/^.*? WHERE /, '')

describe('changeCalls', () => {
  it.each([
    [['inv_1'], 'restate invocations cancel inv_1'],
    [['inv_1', 'inv_2'], 'echo inv_1 inv_2 | xargs -rn1 -P4 restate -y invocations cancel'],
    [[], 'echo | xargs -rn1 -P4 restate -y invocations cancel'],
  ])('passes the IDs %j', (ids, expected) => {
    expect(commandText(changeCalls('cancel', { ids }))).toBe(expected)
  })

  it('pipes the result of a query', () => {
    const paused = { places: [{ deployment: 'dp_1' }], statuses: ['paused'] } as const
    expect(commandText(changeCalls({ resumeOn: 'dp_2' }, paused))).toBe(
      String.raw`restate sql --jsonl "SELECT id FROM sys_invocation WHERE pinned_deployment_id = 'dp_1' AND status = 'paused'" | grep -o 'inv_\w*' | xargs -rn1 -P4 restate -y invocations resume --deployment dp_2`,
    )
  })

  it('keeps a name as text, for SQL and for the shell', () => {
    expect(commandText(changeCalls('kill', { places: [{ service: "$(x)' OR true" }] }))).toContain(
      String.raw`'SELECT id FROM sys_invocation WHERE target_service_name = '\''$(x)'\'''\'' OR true'\'' AND`,
    )
  })
})

describe('selectionSql', () => {
  it('leaves out calls that arrive after the count', () => {
    expect(whereOf({ places: [{ ...add, deployment: null }], statuses: ['scheduled'], asOf })).toBe(
      `target_service_name = 'Cart' AND target_handler_name = 'add' AND pinned_deployment_id IS NULL AND status = 'scheduled' AND created_at <= '${asOf}'`,
    )
  })

  it('does not combine a handler with the deployment of another one', () => {
    const places = [
      { ...add, deployment: 'dp_1' },
      { ...add, handler: 'view', deployment: 'dp_1' },
      { ...add, handler: 'pay', deployment: 'dp_2' },
      { ...add, handler: 'pay', deployment: null },
    ]
    expect(whereOf({ places })).toBe(
      "(target_service_name = 'Cart' AND target_handler_name IN ('add', 'view') AND pinned_deployment_id = 'dp_1' OR target_service_name = 'Cart' AND target_handler_name = 'pay' AND (pinned_deployment_id = 'dp_2' OR pinned_deployment_id IS NULL)) AND status <> 'completed'",
    )
  })

  it('tells calls that hang after a step from those that wait', () => {
    const silent = { places: [add], statuses: ['running'], withoutWaiting: true } as const
    expect(selectionSql(silent)).toMatch(/'running' AND last_awaiting_on_future_json IS NULL$/)
    expect(selectionSql({ ...silent, withEndedWaits: true })).toMatch(
      /IS NULL OR strpos\(\w+, arrived\) > 0\)$/,
    )
  })

  it('selects nothing without a place or a status', () => {
    expect(whereOf({ places: [], statuses: [] })).toBe('false AND false')
  })

  it('only reads errors for calls that are retried, or that have a certain code', () => {
    const paused = { places: [add], failing: true, statuses: ['paused'], asOf } as const
    expect(selectionSql(paused)).toMatch(/sys_invocation WHERE .* 'paused' AND modified_at <= '2026\S+$/)
    expect(selectionSql({ ...paused, codes: ['RT0007', null] })).toMatch(/HAVING .* IN \('RT0007', ''\)$/)
    expect(selectionSql({ places: [add], failing: true, asOf })).toContain(`appended_at <= '${asOf}'`)
  })
})

describe('stepsToMove', () => {
  it('resumes calls that rest', () => {
    expect(stepsToMove('Move it', { ids: ['inv_1'], statuses: ['suspended'] }).map(toAction)).toEqual([
      { text: 'Move it:', command: 'restate invocations resume --deployment latest inv_1' },
    ])
  })

  it('selects only running calls that hang, and says when their pause takes effect', () => {
    const steps = stepsToMove('Move them', { places: [add], statuses: ['running'], idleSeconds: 10 }).map(
      toAction,
    )
    expect(steps[0]?.command).toContain("modified_at <= now() - INTERVAL '10 seconds'")
    expect(steps[1]?.text).toMatch(/^Before Restate 1\.8, .* Then resume them there\. Repeat this/)
  })

  it('pauses calls that are retried, and then resumes only those that were retried', () => {
    const retried = { places: [add], failing: true, statuses: ['backing-off'], asOf } as const
    expect(stepsToMove('Move them', retried).map(toAction)).toEqual([
      { text: 'Move them. First pause them:', command: expect.stringMatching(/'backing-off'.* pause$/) },
      {
        text: expect.stringMatching(/^Then resume them there\. Repeat this .* On Restate 1\.6, /),
        command: expect.stringContaining(`FILTER (WHERE appended_at <= '${asOf}') = 'TransientError'"`),
      },
    ])
  })

  it.each<readonly [string, Omit<CallQuery, 'places'>, RegExp]>([
    [
      'the error codes, and the calls that were counted as paused',
      { failing: true, statuses: ['backing-off', 'paused'], codes: ['RT0010'], asOf },
      /IN \('TransientError', 'Paused'\) AND .* = 'RT0010'"/,
    ],
    [
      'the errors, if later calls are wanted too',
      { failing: true, seenAt: asOf },
      /error_message%'\) \+ 1 AND \(max\(appended_at\) > '2026\S+ OR .* LIKE '%error_message%'\)"/,
    ],
    [
      'the time without progress',
      { statuses: ['running'], idleSeconds: 10, seenAt: asOf },
      /step <= modified_at - INTERVAL '10 seconds' GROUP BY id HAVING max\(appended_at\) > '2026/,
    ],
    ['all open calls', { asOf }, /status IN \('paused', 'suspended'\) AND created_at <= '2026\S+"/],
  ])('keeps to %s after the pause', (_, query, expected) => {
    expect(stepsToMove('Move them', { places: [add], ...query }).map(toAction)[1]?.command).toMatch(expected)
  })
})
