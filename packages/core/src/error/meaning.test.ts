import { describe, expect, it } from 'vitest'
import { actionText, toAction } from '../steps/action.ts'
import { clusterStates, nodeStates } from '../model/state.ts'
import { errorCatalogue, isErrorCode, type ErrorCode } from './catalogue.ts'
import { lifecycleMeanings } from './lifecycle-meanings.ts'
import { actionsFor, meaningOf, type StatesAtError } from './meaning.ts'
import { errorRecord } from './preflight-error.ts'

const codes = Object.keys(errorCatalogue).filter(isErrorCode)
const rows = codes.flatMap((code) => (lifecycleMeanings[code] ?? []).map((row) => ({ code, row })))
const situations: readonly StatesAtError[] = clusterStates.flatMap((cluster) => [
  { cluster },
  { cluster, allAnswer: true },
  ...nodeStates.map((node) => ({ cluster, node })),
])

/** The advice for a code, as text. */
const adviceOf = (code: ErrorCode, situation: StatesAtError): string =>
  meaningOf(code, situation).actions.map(actionText).join(' ')

/** Whether a text suggests to provision the cluster. Warnings against it do not count. */
const advisesProvisioning = (text: string): boolean =>
  /provision/i.test(text.replaceAll(/(do not|never) provision|before you provision anything/gi, ''))

describe('the meaning of a code', () => {
  it('comes from the catalogue if the state makes no difference', () => {
    const { meaning, fix } = errorCatalogue.RP2001
    expect(meaningOf('RP2001', { cluster: 'serving', node: 'serving' })).toEqual({
      meaning,
      actions: fix.map(toAction),
    })
  })

  it.each([
    ['RP4001', { cluster: 'unprovisioned' }, /see which node to provision/],
    ['RP4001', { cluster: 'degraded', node: 'orphan' }, /^Do not provision it/],
    ['RP4001', { cluster: 'forming', node: 'joining' }, /^Wait\./],
    ['RP4001', { cluster: 'serving', node: 'joining' }, /^Wait\./],
    ['RP4001', { cluster: 'split', node: 'awaiting-provisioning' }, /^Do not provision anything/],
    ['RP4001', { cluster: 'serving' }, /^Do not provision\./],
    ['RP4003', { cluster: 'bootstrapping' }, /^Wait\./],
    ['RP4003', { cluster: 'metadata-unavailable' }, /^Start the metadata servers that are down/],
    ['RP4003', { cluster: 'serving' }, /^Check again after 6 s/],
    ['RP4004', { cluster: 'bootstrapping' }, /^Wait\./],
    ['RP4004', { cluster: 'serving' }, /other admin nodes answer/],
    ['RP4011', { cluster: 'degraded', node: 'unreachable' }, /^Start the peer/],
    ['RP4011', { cluster: 'degraded', node: 'serving' }, /^Restore the network between the two nodes/],
  ] as const)('of %s in %j has the right advice', (code, situation, advice) => {
    expect(adviceOf(code, situation)).toMatch(advice)
  })

  it('suggests provisioning only if no node belongs to a cluster', () => {
    const provisioned = situations.filter(({ cluster }) => cluster !== 'unprovisioned')
    const advised = codes.flatMap((code) =>
      provisioned.flatMap((situation) => {
        const { meaning } = meaningOf(code, situation)
        const texts = [
          adviceOf(code, situation),
          ...(/\brestatectl provision\b/.test(meaning) ? [meaning] : []),
        ]
        return texts
          .filter(advisesProvisioning)
          .map((text) => `${code} ${JSON.stringify(situation)}: ${text}`)
      }),
    )
    expect(advised).toEqual([])
  })

  it('warns against provisioning if a store in a provisioned cluster is unprovisioned', () => {
    const provisioned = situations.filter(
      ({ cluster }) => cluster !== 'unprovisioned' && cluster !== 'no-contact' && cluster !== 'not-examined',
    )
    for (const situation of provisioned) {
      expect(adviceOf('RP4001', situation), JSON.stringify(situation)).toMatch(/do not provision/i)
    }
  })
})

describe('the table of meanings', () => {
  it('has no row that is hidden by an earlier one', () => {
    const hidden = rows.filter(({ code, row }) =>
      situations.every((situation) => meaningOf(code, situation).meaning !== row.meaning),
    )
    expect(hidden).toEqual([])
  })

  it('has complete sentences that differ from those of the catalogue', () => {
    for (const { code, row } of rows) {
      expect(row.meaning).toMatch(/^[A-Z].*\.$/)
      for (const { text, command } of row.fix.map(toAction))
        expect(text).toMatch(command === undefined ? /^[A-Z].*\.$/ : /^[A-Z].*\w$/)
      expect(row.fix.length).toBeGreaterThan(0)
      expect(row.fix).not.toEqual(errorCatalogue[code].fix)
      expect(row.clusters ?? row.nodes).toBeDefined()
    }
  })
})

describe('an error in a known state', () => {
  it('has the steps for this state', () => {
    const error = errorRecord('RP4003', { target: 'N1', message: 'no leader', layers: ['a'] })
    expect(actionsFor(error, { cluster: 'bootstrapping' })).toEqual([
      { text: 'Wait. Do not provision again.' },
    ])
  })

  it('keeps its own steps', () => {
    const error = errorRecord('RP4003', { fix: 'Ask Ada.' })
    expect(actionsFor(error, { cluster: 'bootstrapping' })).toEqual([{ text: 'Ask Ada.' }])
  })

  it('keeps its own steps, or has none, if its code is from another version', () => {
    const error = { code: 'RP4998', layers: [], target: null, message: 'odd' }
    expect(actionsFor({ ...error, actions: [{ text: 'Ask Ada.' }] }, { cluster: 'serving' })).toEqual([
      { text: 'Ask Ada.' },
    ])
    expect(actionsFor(error, { cluster: 'serving' })).toEqual([])
  })
})
