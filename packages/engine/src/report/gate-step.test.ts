import { defineCheck, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { alive, run, sourceOf } from '../../test/runs.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { gateAgain } from './gate-again.ts'
import type { Report } from './report.ts'

const withStepChecks = (report: Report, ofStep: readonly PlannedCheck[], nowMs: number) =>
  gateAgain(
    report,
    { failOn: 'high', failOnUnknown: 'required' },
    { nowMs, plan: { planned: [], left: [], ofStep } },
  )

it('a run has no grade if a check of the deployment makes it inconclusive', async () => {
  const check = defineCheck({
    id: 'acme/no-freeze',
    should: 'there is no freeze',
    facts: { step: facts.step },
    run: ({ unknown }) => unknown('the calendar is missing'),
  })
  const { report } = await run(sourceOf(clusterBuilder()).source, [alive])
  expect(withStepChecks(report, [{ check, required: true, options: {} }], 0)).toMatchObject({
    gate: { exitCode: 3 },
    grade: { letter: null, wouldBe: { letter: 'A' } },
  })
})

it('replaces what a saved report says about the checks that are asked again', async () => {
  const checkWith = (id: string, isFrozen: boolean) =>
    defineCheck({
      id,
      should: 'there is no freeze',
      facts: { step: facts.step },
      messages: { frozen: { summary: 'Changes are frozen' } },
      run: ({ report }) => (isFrozen ? report('frozen', {}) : undefined),
    })
  const plan = (isFrozen: boolean) =>
    ['acme/a', 'acme/b'].map((id) => ({ check: checkWith(id, isFrozen), required: true, options: {} }))
  const { report } = await run(sourceOf(clusterBuilder()).source, [alive])
  const { checks, findings } = withStepChecks(withStepChecks(report, plan(true), 0), plan(false), 0)
  expect([checks.map(({ id }) => id), findings]).toEqual([['acme/a', 'acme/b', 'test/alive'], []])
})
