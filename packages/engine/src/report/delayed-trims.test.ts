import { type ActionText, defineCheck, facts, nodeKey, preflight, restatectl } from '@restate-preflight/core'
import { actionText, keepSafeSteps, toAction } from '@restate-preflight/core/host'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { run, sourceOf } from '../../test/runs.ts'

/** Each node as `REGION/BUCKET`. A node without a bucket does not report its settings. */
const clusterOf = (nodes: string, delay: string | null = '15m'): ClusterBuilder => {
  const places = nodes.split(' ').map((place) => place.split('/'))
  const builder = clusterBuilder({ nodes: places.length }).change(facts.nodesConfiguration, (own) => ({
    ...own,
    nodes: own.nodes.map((node, index) => ({ ...node, location: places[index]?.[0] ?? '' })),
  }))
  for (const [index, [, bucket]] of places.entries()) {
    const node = nodeKey(index + 1)
    if (bucket === undefined) builder.lose(facts.settings, node, 'RP3002')
    else
      builder.set(
        facts.settings,
        {
          'worker.snapshots.destination': bucket,
          ...(delay !== null && { 'worker.trim-delay-interval': delay }),
        },
        node,
      )
  }
  return builder
}

const trim = { text: 'Trim:', command: restatectl('snapshots', 'create', '0', '--trim-log') }
const ask = { text: 'Ask:', command: preflight('can-i', 'remove', 'N3') }
const [trimText, askText] = [trim, ask].map(toAction).map(actionText)

const print = (cluster: ClusterBuilder, steps: readonly ActionText[] = [trim, ask], leaving: number[] = []) =>
  keepSafeSteps(steps, cluster.build(), { leaving: new Set(leaving) })
    .map(toAction)
    .map(actionText)

describe('a step that trims at once', () => {
  it.each(['/a /a /a', '/a /a ', 'east/a east/a west/a', 'east/a east west/a'])(
    'is printed for "%s"',
    (nodes) => {
      expect(print(clusterOf(nodes))).toEqual([trimText, askText])
    },
  )

  it('is printed if only the nodes that leave have another destination', () => {
    expect(print(clusterOf('east/a east/a west/b'), [trim], [3])).toEqual([trimText])
  })

  it.each([
    ['east/a east/a west/b', 'Wait 15m (`worker.trim-delay-interval`) until Restate trims'],
    ['east/a east/a west', 'Wait for `worker.trim-delay-interval` until Restate trims'],
  ])('only takes the snapshot for "%s"', (nodes, wait) => {
    expect(print(clusterOf(nodes))).toEqual([
      'Trim: `restatectl snapshots create 0`',
      expect.stringContaining(wait),
      askText,
    ])
  })

  it.each([
    ['/a /a /b', '15m'],
    ['east/a east/b west/b', '15m'],
    ['east/a east/a west/b', null],
  ])('is withheld for "%s" with the delay %s', (nodes, delay) => {
    expect(print(clusterOf(nodes, delay))).toEqual([expect.stringMatching(/^Do not trim logs yet/), askText])
  })

  it('makes a run read the settings, even if its check does not', async () => {
    const check = defineCheck({
      id: 'test/trimmed',
      should: 'the logs are trimmed',
      facts: { logs: facts.logs },
      messages: { untrimmed: { summary: 'The logs are long', fix: [trim] } },
      run: ({ report }) => report('untrimmed', {}),
    })
    const { source, requests } = sourceOf(clusterOf('/a /a /b'))
    const { report } = await run(source, [check])
    expect(requests[0]?.needs).toContain(facts.settings.id)
    expect(report.findings[0]?.actions.map(actionText)).toEqual([expect.stringMatching(/^Do not trim/)])
  })

  it('is also found in other forms, but not in a trim that deletes no record', () => {
    const steps = [
      { text: 'As a text:', command: 'restatectl snapshots create --trim-log' },
      { text: 'To a point:', command: restatectl('logs', 'trim', '0', '--trim-point', '9') },
      { text: 'Drop:', command: restatectl('logs', 'trim', '0', '--trim-point', '0') },
    ]
    expect(print(clusterOf('east/a east/a west/b'), steps)).toEqual([
      expect.stringMatching(/^Wait 15m/),
      expect.stringMatching(/^Wait 15m/),
      'Drop: `restatectl logs trim 0 --trim-point 0`',
    ])
  })
})
