import { facts } from '@restate-preflight/core'
import { sourceOf, testClock } from '@restate-preflight/engine/test/runs'
import { judgeSettingChange, judgeVersionChange } from '@restate-preflight/maintenance'
import { canIConfigure, type Examination } from '@restate-preflight/node-settings'
import { type ClusterBuilder, clusterBuilder, deployment, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'

/** The last version is that of all further nodes. */
const running = (...versions: readonly (string | null)[]): ClusterBuilder =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node, index) => ({
      ...node,
      binaryVersion: versions[Math.min(index, versions.length - 1)] ?? null,
    })),
  }))

const ask = (cluster: ClusterBuilder, name: string, { node = '', accept = [] as readonly string[] } = {}) => {
  const examination: Examination = {
    version: '1.8.1',
    problems: [],
    notes: [],
    applied: new Map([['node-name', { value: node, origin: null, isOpen: node === '' }]]),
    image: { file: 'set.yaml', line: 9, name, tag: name.replace(/.*:/, '') },
  }
  return canIConfigure({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    files: ['set.yaml'],
    settings: 1,
    examinations: [examination],
    accept,
    source: sourceOf(cluster).source,
    hostName: 'laptop',
    judgeVersion: judgeVersionChange,
    judgeSettings: judgeSettingChange,
    signal: new AbortController().signal,
    clock: testClock().clock,
  })
}

describe('the image in can-i configure', () => {
  it.each([
    [['1.8.1'], 'restatedev/restate:1.5', 'which is newer than 1.5.0'],
    [['1.8.1'], 'mirror.example/restate:1.7', 'which is newer than 1.7.14'],
    [['1.8.1'], 'restatedev/restate:1.8.0', 'which is newer than 1.8.0'],
    [['1.6.2'], 'restatedev/restate:1.8', 'cannot skip a minor version'],
    [['1.7.2'], 'restatedev/restate:1.8.1', 'needs 1.7.3 or later'],
  ])('is refused for %j with %s', async (versions, image, detail) => {
    expect(await ask(running(...versions), image)).toMatchObject({
      exitCode: 5,
      blockers: [
        { rule: 'version-unsupported', key: 'image', line: 9, details: [expect.stringContaining(detail)] },
      ],
    })
  })

  it.each([
    [['1.8.1'], 'restatedev/restate:1.8.1', false],
    [['1.8.1'], 'restatedev/restate:1.8', false],
    [['1.8.7'], 'restatedev/restate:1.8', false],
    [['1.7.4+hotfix.1'], 'restatedev/restate:1.7.4', false],
    [['1.7.4+hotfix.1'], 'restatedev/restate:1.7.12', true],
    [[null], 'restatedev/restate:1.5', false],
    [['1.8.1'], 'shop/restate:1.0.4', false],
    [['1.7.12'], 'restatedev/restate:1.8', true],
    [['1.8.7', '1.7.12'], 'restatedev/restate:1.8', true],
  ])('is allowed for %j with %s', async (versions, image, isUpgrade) => {
    const { exitCode, notes } = await ask(running(...versions), image)
    expect([exitCode, notes.some((note) => note.includes('plan upgrade'))]).toEqual([0, isUpgrade])
  })

  it('may stay on a node that has not been upgraded yet', async () => {
    const answerFor = async (node: string) =>
      (await ask(running('1.8.1', '1.7.12'), 'restatedev/restate:1.7.12', { node })).answer
    expect([await answerFor('n1'), await answerFor('n2')]).toEqual(['no', 'yes'])
  })

  it('is refused if the new version rejects the calls to a deployment', async () => {
    const cluster = running('1.7.12')
      .set(facts.deployments, [deployment({ minProtocol: 1, maxProtocol: 4 })])
      .set(facts.services, [service()])
    const { blockers } = await ask(cluster, 'restatedev/restate:1.8.1')
    expect(blockers).toMatchObject([{ details: [expect.stringContaining('rejects all calls to Cart')] }])
  })

  it('is unknown for nodes that do not report their version', async () => {
    expect(await ask(running(null), 'restatedev/restate:1.6.2')).toMatchObject({
      exitCode: 3,
      rule: 'version-unknown',
    })
  })

  it('can be accepted, for a downgrade on purpose', async () => {
    expect(await ask(running('1.8.1'), 'restatedev/restate:1.7.12', { accept: ['image'] })).toMatchObject({
      exitCode: 0,
      accepted: [{ rule: 'version-unsupported' }],
      nextSteps: [],
    })
  })
})
