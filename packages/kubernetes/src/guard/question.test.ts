/** How the guard relates pods to the nodes that it has read. */
import { expect, it } from 'vitest'
import { entry, nowMs, pod, settings, statefulSet } from '../../test/guard-objects.ts'
import { evict } from '../../test/guard-scenes.ts'
import { fabricAddressesOf } from './pod-nodes.ts'
import { buildGuardQuestion, type WithNodes } from './question.ts'
import { nodeRules } from './rules.ts'
import { emptyState } from './state.ts'

type Membership = WithNodes['membership']

const member = (name: string, details: Partial<Membership['nodes'][number]> = {}) => ({
  id: name,
  name,
  address: `http://${name}:5122`,
  isRegistered: true,
  state: 'serving' as const,
  version: null,
  isSeenAlive: true,
  ...details,
})

/** An eviction of restate-0. */
const see = (membership: Partial<Membership>, more: Partial<WithNodes> = {}): WithNodes => ({
  readAtMs: nowMs,
  state: emptyState,
  otherStates: new Map(),
  otherPods: [],
  isNamespaceDeleted: false,
  statefulSet: statefulSet(),
  pods: [pod(0), pod(1), pod(2)],
  budgets: [],
  change: evict(),
  settings,
  membership: {
    state: 'serving',
    because: '',
    silent: [],
    nodes: [0, 1, 2].map((n) => member(`restate-${n}`)),
    ...membership,
  },
  ...more,
})

it.each<[string, Partial<Membership>, string]>([
  ['the nodes form two clusters', { state: 'split' }, 'nodes-unread'],
  ['the nodes run in other pods', { nodes: [member('billing-0')] }, 'other-cluster'],
  [
    'its node is booting in a cluster that is not provisioned',
    { state: 'unprovisioned', nodes: [member('restate-0', { isRegistered: false, state: 'booting' })] },
    'not-provisioned',
  ],
])('decides without can-i if %s', (_, membership, rule) => {
  expect(nodeRules.find(({ judge }) => judge(see(membership)) !== null)?.name).toBe(rule)
})

it('does not count the node that it asks about as down already', () => {
  const state = { ...emptyState, approvals: [entry(0, 20), entry(1, 10)] }
  expect(buildGuardQuestion(see({}, { state }))).toEqual({
    step: 'stop',
    nodes: ['restate-0'],
    alreadyDown: ['restate-1'],
  })
})

it('reads the cluster only through pods in which Restate runs', () => {
  expect(fabricAddressesOf([{ ...pod(0), running: false }, pod(1)])).toEqual(['http://10.0.0.11:5122'])
})
