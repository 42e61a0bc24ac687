import { defineCheck, facts } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { pod, statefulSet } from '../../test/guard-objects.ts'
import { degraded, evict, type Scene, verdictIn } from '../../test/guard-scenes.ts'

const check = defineCheck({
  id: 'acme/no-freeze',
  should: 'nothing changes during a freeze',
  facts: { step: facts.step },
  run: ({ facts: { step }, report }) =>
    report(`${step.nodes[0]?.name} is frozen`, { notNow: true, fix: 'Ask the release manager.' }),
})
const checks = [{ check, required: true, options: {} }]
const annotations = { 'restate-preflight/accept': 'other, check:acme/no-freeze' }

it('denies a stop in the words of a custom check, with the way out', async () => {
  expect(await verdictIn({ checks })).toMatchObject({
    outcome: 'denied',
    message:
      'Not now: restate-0 is frozen (acme/no-freeze). Ask the release manager. To go ahead anyway, annotate the pod or the StatefulSet with restate-preflight/accept=check:acme/no-freeze.',
  })
})

it.each<[string, Scene]>([
  ['pod', { change: evict(pod(0, { annotations })) }],
  ['StatefulSet', { statefulSet: statefulSet(3, { annotations }) }],
])('lets an annotation of the %s override that check, and nothing else', async (_, scene) => {
  expect(await verdictIn({ ...scene, checks })).toMatchObject({ outcome: 'safe' })
  expect(await verdictIn({ ...scene, checks, restate: degraded })).toMatchObject({ outcome: 'denied' })
})
