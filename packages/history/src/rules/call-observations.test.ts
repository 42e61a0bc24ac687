import { expect, it } from 'vitest'
import { runAt } from '../../test/runs.ts'
import { callObservationsOf, wouldShowOutage } from './call-observations.ts'

it.each([
  [{}, true],
  [{ leftOut: '1 check of services could not run.' }, true],
  [{ isInDoubt: true }, false],
] as const)(
  'counts the services as seen, and can end their outages, with the scope %j: %s',
  async (gap, expected) => {
    const { report } = await runAt(0)
    const run = {
      ...report,
      scope: report.scope && { ...report.scope, services: { status: 'examined', ...gap } as const },
    }
    expect(callObservationsOf(run).some(({ kind }) => kind === 'services')).toBe(expected)
    expect(wouldShowOutage('handler Cart/add', run)).toBe(expected)
  },
)
