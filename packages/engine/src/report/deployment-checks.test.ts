import { defineCheck, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { alive, run, sourceOf } from '../../test/runs.ts'
import { withDeploymentChecks } from './deployment-checks.ts'

it('a run has no grade if a check of the deployment makes it inconclusive', async () => {
  const check = defineCheck({
    id: 'acme/no-freeze',
    should: 'there is no freeze',
    facts: { step: facts.step },
    run: ({ unknown }) => unknown('the calendar is missing'),
  })
  const { report } = await run(sourceOf(clusterBuilder()).source, [alive])
  expect(withDeploymentChecks(report, [{ check, required: true, options: {} }], 0)).toMatchObject({
    gate: { exitCode: 3 },
    grade: { letter: null, wouldBe: { letter: 'A' } },
  })
})
