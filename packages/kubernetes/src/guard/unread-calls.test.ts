import { facts } from '@restate-preflight/core'
import { delayedSends } from '@restate-preflight/core/host'
import { service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { entry } from '../../test/guard-objects.ts'
import { cluster, official, rollout, type Scene, supported, verdictIn } from '../../test/guard-scenes.ts'

const verdict = ({ restate = cluster(), ...scene }: Scene) =>
  verdictIn({
    ...scene,
    restate: restate.lose(facts.adminApi, undefined, 'RP2101').lose(facts.deployments, undefined, 'RP2101'),
  })

const accepting = ({ statefulSet, ...scene }: Scene, name = 'unread-calls'): Scene => ({
  ...scene,
  statefulSet: {
    ...statefulSet,
    metadata: { ...statefulSet?.metadata, annotations: { 'restate-preflight/accept': name } },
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

describe('the first pod of an upgrade that migrates partitions', () => {
  const migrating = (scene: Scene = supported()): Scene => {
    for (const admin of ['N1', 'N2', 'N3'])
      scene.restate?.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'dead'
              ? node
              : { ...node, partitions: node.partitions.map((own) => ({ ...own, enabledFeatures: [] })) },
          ),
        }),
        admin,
      )
    return scene
  }
  const sending = (scene: Scene): Scene => {
    scene.restate?.set(delayedSends, [
      { sender: 'Cart', service: 'Mail', handler: 'remind', count: 1, newestSeconds: 3 },
    ])
    return scene
  }

  it('is denied after delayed sends, until an annotation accepts them', async () => {
    expect(await verdictIn(sending(migrating()))).toMatchObject({
      outcome: 'denied',
      message: expect.stringMatching(
        /from Cart to Mail\/remind.*keep these senders.*accept=delayed-sends\./s,
      ),
    })
    expect(await verdictIn(accepting(sending(migrating()), 'delayed-sends'))).toMatchObject({
      outcome: 'safe',
    })
  })

  it('is denied if they would leave no trace, until an annotation accepts them', async () => {
    const unretained = (): Scene => {
      const scene = migrating()
      scene.restate?.set(delayedSends, []).set(facts.services, [service({ journalRetention: null })])
      return scene
    }
    const { outcome, message } = await verdictIn(unretained())
    expect([outcome, message]).toEqual([
      'denied',
      expect.stringMatching(/Cart\/add.*Search the code.*accept=delayed-sends\./s),
    ])
    expect(message).not.toMatch(/Admin API|--accept/)
    expect(await verdictIn(accepting(unretained(), 'delayed-sends'))).toMatchObject({ outcome: 'safe' })
  })

  it('is denied if they could not be read, until an annotation accepts that', async () => {
    expect(await verdictIn(migrating())).toMatchObject({
      outcome: 'denied',
      message: expect.stringMatching(/^Unknown: a delayed send .*accept=unread-calls\./),
    })
    expect(await verdictIn(accepting(migrating()))).toMatchObject({ outcome: 'safe' })
  })
})
