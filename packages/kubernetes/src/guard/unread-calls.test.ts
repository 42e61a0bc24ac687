import { facts } from '@restate-preflight/core'
import { delayedSends } from '@restate-preflight/core/host'
import { service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { entry, pod } from '../../test/guard-objects.ts'
import {
  cluster,
  official,
  remove,
  rollout,
  type Scene,
  supported,
  verdictIn,
} from '../../test/guard-scenes.ts'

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

describe('the first pod of a rollout that migrates partitions', () => {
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

  // Since v1.7.3, this variable starts the same migration (`become_leader` in `crates/worker/src/partition/leadership/mod.rs`).
  describe('with a setting', () => {
    const specWith = (tag: string, value?: string) => ({
      containers: [
        {
          name: 'restate',
          image: official(tag),
          env: value === undefined ? [] : [{ name: 'RESTATE_EXPERIMENTAL_ENABLE_VQUEUES', value }],
        },
      ],
    })
    const podWith = (ordinal: number, tag: string, value?: string) => ({
      ...pod(ordinal),
      object: { ...pod(ordinal).object, spec: specWith(tag, value) },
    })
    const switching = ({
      versions = ['1.7.12'],
      to = '1.7.12',
      value = 'true',
      partition = 0,
    } = {}): Scene => {
      const [from = ''] = versions
      const scene = rollout(versions, official(from), official(to), partition)
      const spec = { selector: {}, ...scene.statefulSet?.spec, template: { spec: specWith(to, value) } }
      return { ...scene, statefulSet: { ...scene.statefulSet, spec } }
    }
    const atRisk = (scene: Scene) => sending(migrating(scene))

    it.each([
      ['after delayed sends', () => atRisk(switching()), /^No: .*from Cart to Mail\/remind/],
      ['with a new patch version', () => atRisk(switching({ versions: ['1.7.2'] })), /^No: /],
      ['if the sends could not be read', () => migrating(switching()), /^Unknown: /],
      [
        'if they could not be read for a new patch version',
        () => migrating(switching({ to: '1.7.14' })),
        /^Unknown: /,
      ],
    ])('is denied %s, until an annotation accepts them', async (_, scene, start) => {
      const { outcome, message } = await verdictIn(scene())
      expect([outcome, message]).toEqual(['denied', expect.stringMatching(start)])
      expect(message).toMatch(/until all nodes run with experimental-enable-vqueues.*accept=delayed-sends\./s)
      expect(await verdictIn(accepting(scene(), 'delayed-sends'))).toMatchObject({ outcome: 'safe' })
    })

    const quiet = migrating(switching())
    quiet.restate?.set(delayedSends, [])

    it.each<[string, Scene]>([
      ['there were no sends', quiet],
      ['the partitions have migrated', sending(switching())],
      ['the setting is off', atRisk(switching({ value: 'false' }))],
      ['the pod keeps its revision', atRisk(switching({ partition: 1 }))],
      ['the pod already has it', { ...atRisk(switching()), change: remove(podWith(0, '1.7.12', 'true')) }],
      ['it is a later pod', { ...atRisk(switching()), pods: [pod(0), pod(1), podWith(2, '1.7.12', 'true')] }],
      ['the nodes run 1.8', atRisk(switching({ versions: ['1.8.1'], to: '1.8.1' }))],
      ['it is a rollback', atRisk(switching({ versions: ['1.8.1', '1.7.12', '1.7.12'] }))],
    ])('is allowed if %s', async (_, scene) => {
      await expect(verdictIn(scene)).resolves.toMatchObject({ outcome: 'safe' })
    })
  })
})
