import { facts } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { entry } from '../../test/guard-objects.ts'
import { cluster, official, rollout, type Scene, supported, verdictIn } from '../../test/guard-scenes.ts'

const verdict = ({ restate = cluster(), ...scene }: Scene) =>
  verdictIn({
    ...scene,
    restate: restate.lose(facts.adminApi, undefined, 'RP2101').lose(facts.deployments, undefined, 'RP2101'),
  })

const accepting = ({ statefulSet, ...scene }: Scene): Scene => ({
  ...scene,
  statefulSet: {
    ...statefulSet,
    metadata: { ...statefulSet?.metadata, annotations: { 'restate-preflight/accept': 'unread-calls' } },
  },
})

describe('a guard that cannot read the Admin API', () => {
  it('denies an upgrade that can end calls, and names the ways out', async () => {
    const { outcome, rule, message } = await verdict(supported())
    expect([outcome, rule]).toEqual(['denied', 'upgrade'])
    expect(message).toMatch(/^Unknown: Restate 1\.8\.1 ends open calls .* could not be read: /)
    expect(message).toContain(
      'Let the guard reach the Admin API, or set the previous image again. If `restate-preflight can-i upgrade restate-0 --to 1.8.1 -n shop` says yes on your machine, annotate the pod with restate-preflight/accept=unread-calls.',
    )
  })

  it.each<[string, Scene]>([
    ['an upgrade that ends no calls', rollout(['1.7.2'], official('1.7.2'), official('1.7.12'))],
    ['a later pod', rollout(['1.7.12', '1.7.12', '1.8.1'], official('1.7.12'), official('1.8.1'))],
    ['an upgrade whose unread calls are accepted', accepting(supported())],
  ])('allows %s', async (_, scene) => {
    await expect(verdict(scene)).resolves.toMatchObject({ outcome: 'safe' })
  })

  it('still applies its other rules if the unread calls are accepted', async () => {
    await expect(verdict({ ...accepting(supported()), approvals: [entry(1)] })).resolves.toMatchObject({
      outcome: 'denied',
      rule: 'can-i',
    })
  })
})
