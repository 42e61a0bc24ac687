import type { V1LabelSelector } from '@kubernetes/client-node'
import { expect, it } from 'vitest'
import { pod } from '../../test/guard-objects.ts'
import { exhaustedBudget } from './budget.ts'

const status = { disruptionsAllowed: 0, currentHealthy: 2, desiredHealthy: 2, expectedPods: 3 }
const budgets = (selector: V1LabelSelector) => [{ metadata: { name: 'used' }, spec: { selector }, status }]

it.each<[string, string, string[] | undefined, boolean]>([
  ['app', 'In', ['restate'], true],
  ['app', 'In', ['cart'], false],
  ['app', 'NotIn', ['restate'], false],
  ['team', 'NotIn', ['cart'], true],
  ['app', 'Exists', undefined, true],
  ['constructor', 'Exists', undefined, false],
  ['app', 'DoesNotExist', undefined, false],
  ['team', 'DoesNotExist', undefined, true],
])('%s %s %j selects the pod: %s', (key, operator, values, isSelected) => {
  const selector = { matchExpressions: [{ key, operator, ...(values && { values }) }] }
  expect(exhaustedBudget(budgets(selector), pod(0).object)).toBe(isSelected ? 'used' : null)
})

it('leaves a pod that is not ready to Kubernetes', () => {
  expect(exhaustedBudget(budgets({}), pod(0).object)).toBe('used')
  expect(exhaustedBudget(budgets({}), { ...pod(0).object, status: {} })).toBeNull()
})

it('takes a pod as ready whatever other conditions it has', () => {
  const conditions = ['PodScheduled', 'Ready'].map((type) => ({ type, status: 'True' }))
  expect(exhaustedBudget(budgets({}), { ...pod(0).object, status: { conditions } })).toBe('used')
})
