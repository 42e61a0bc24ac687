import { facts } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import {
  addressOf,
  type ClusterBuilder,
  clusterBuilder,
  unprovisionedBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { addressesAnswer } from './addresses-answer.ts'

const threeAddresses = () => clusterBuilder({ addresses: 3 })

checkTester(addressesAnswer, {
  passes: [
    { name: 'one address that answers', snapshot: clusterBuilder() },
    { name: 'three addresses that answer', snapshot: threeAddresses() },
    { name: 'addresses of nodes that wait to be provisioned', snapshot: unprovisionedBuilder() },
  ],
  finds: [
    {
      name: 'one of three addresses refused',
      snapshot: threeAddresses().down('N3'),
      findings: [
        {
          message: 'no-answer',
          targets: [addressOf(3)],
          data: { address: addressOf(3), code: 'RP2101', reason: 'connection refused' },
          follows: ['health/node-alive N3'],
        },
      ],
    },
    {
      name: 'each of two addresses that do not answer, next to one that does',
      snapshot: threeAddresses().down('N1').down('N2', 'RP3001'),
      findings: [
        { message: 'no-answer', targets: [addressOf(1)] },
        { message: 'no-answer', targets: [addressOf(2)], data: { code: 'RP3001' } },
      ],
    },
    {
      name: 'an address where something else listens, before provisioning',
      snapshot: unprovisionedBuilder({ nodes: 2 }).lose(facts.addressContact, addressOf(2), 'RP2303'),
      findings: [{ message: 'no-answer', targets: [addressOf(2)], data: { code: 'RP2303' } }],
    },
  ],
  unknown: [
    {
      name: 'the only address if it does not answer',
      snapshot: clusterBuilder().down('N1'),
      targets: [addressOf(1)],
    },
    {
      name: 'any address if none of them answers',
      snapshot: clusterBuilder({ nodes: 2, addresses: 2 }).down('N1').down('N2', 'RP3001'),
      targets: [addressOf(1), addressOf(2)],
    },
    {
      name: 'an address that was not asked because the run had no time left',
      snapshot: threeAddresses().lose(facts.addressContact, addressOf(2), 'RP6001'),
      targets: [addressOf(2)],
    },
    {
      name: 'an address that Kubernetes does not forward to',
      snapshot: threeAddresses().lose(facts.addressContact, addressOf(2), 'RP2502'),
      targets: [addressOf(2)],
    },
  ],
})

it('advises to forget the address of a removed node, and to start a registered one', () => {
  const readAdvice = (cluster: ClusterBuilder, tombstones: readonly number[]) => {
    const snapshot = cluster.change(facts.nodesConfiguration, (known) => ({ ...known, tombstones })).build()
    const results = evaluateCheck(addressesAnswer, {
      snapshot,
      lifecycle: lifecycleOf(snapshot),
      options: {},
    })
    return JSON.stringify(results.map(({ outcome }) => outcome))
  }
  const silentAddress = () => threeAddresses().lose(facts.addressContact, addressOf(3), 'RP2101')
  expect(readAdvice(silentAddress(), [4])).toContain('out of your configuration')
  expect(readAdvice(silentAddress(), [])).not.toContain('out of your configuration')
  expect(readAdvice(threeAddresses().down('N3'), [4])).not.toContain('out of your configuration')
})
