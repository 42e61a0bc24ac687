// @module-tag one-node
import { skippedFor, whyNoCuts } from '@restate-preflight/local-cluster/harness'
import { beforeAll, describe, expect, it } from 'vitest'
import { withHost } from '../../src/hosts-file.ts'
import { runInOwnNetwork } from '../../src/own-network.ts'
import { binary, fixture } from '../../src/preflight.ts'

type Results = Readonly<
  Record<string, { readonly exitCode: number; readonly text: string; readonly reached: string }>
>

// Skipped only without a network namespace or a packet filter, and never with CI=true.
describe.skipIf(skippedFor(whyNoCuts()))('if no cluster is named', () => {
  let seen: Readonly<Record<'restate' | 'check' | 'commands' | 'nodeDown' | 'local' | 'loss', Results>>
  const prod = '127.0.0.2 Bearer of-prod'
  const containing = (text: string) => expect.stringContaining(text) as string

  beforeAll(async () => {
    const hosts = await withHost('dual.test', ['http://127.0.0.2', 'http://127.0.0.9'])
    const program = new URL('./default-cluster.ts', import.meta.url)
    seen = JSON.parse(
      (await runInOwnNetwork(program, [binary(), fixture(''), ...hosts])).stdout,
    ) as typeof seen
  }, 400_000)

  it("check reads the same cluster as Restate's CLI, with the same token", () => {
    expect(Object.keys(seen.restate)).toHaveLength(17)
    for (const [way, { reached, text }] of Object.entries(seen.restate)) {
      expect.soft(reached, `${way}: ${text}`).not.toBe('')
      expect.soft(seen.check[way], way).toMatchObject({ exitCode: 0, reached })
    }
  })

  it('the other commands do too, also after config init', () => {
    expect(Object.keys(seen.commands)).toHaveLength(7)
    for (const [line, result] of Object.entries(seen.commands))
      expect.soft(result, `${line}: ${result.text}`).toMatchObject({ exitCode: 0, reached: prod })
  })

  it('commands that wait for the local node or monitor it keep it while it is down', () => {
    const ofNode = { reached: '', text: containing('add --admin-url http://127.0.0.2:9070') }
    expect(seen.nodeDown).toMatchObject({
      'wait --for serving --timeout 2s': { exitCode: 4, ...ofNode },
      'gate --wait 2s -- true': { exitCode: 3, ...ofNode },
      'check -o nagios': { exitCode: 3, ...ofNode },
    })
  })

  it('a local node is still read, and the gate needs both clusters', () => {
    expect(seen.local).toMatchObject({
      'both work': { exitCode: 0, reached: prod },
      'both answer': { exitCode: 0, reached: prod },
      'gate health/node-alive -- true': {
        exitCode: 3,
        text: containing('Restate at http://127.0.0.2:9070'),
      },
      'gate pre-deploy -- true': {
        exitCode: 3,
        text: containing('Restate at http://127.0.0.2:9070'),
      },
      'gate pre-deploy -s localhost -- true': { exitCode: 0, reached: '' },
      check: { exitCode: 0, reached: '', text: containing('add --admin-url http://127.0.0.2:9070') },
      'metadata list': { exitCode: 0, text: containing('CLI uses http://127.0.0.2:9070') },
    })
  })

  it('one lost packet closes no port', () => {
    expect(JSON.parse(seen.loss['node']?.text ?? '')).toMatchObject({
      scope: { calls: { status: 'examined' }, services: { status: 'examined' } },
    })
    expect(seen.loss['two addresses']).toMatchObject({ exitCode: 0 })
  })
})
