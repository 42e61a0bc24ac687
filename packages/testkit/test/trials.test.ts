import { defineCheck, defineFact, definePlugin, facts, type Check } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, faults } from '../src/index.ts'
import { stability } from '../src/stability.ts'
import { faultCatalogue } from '../src/fault-catalogue.ts'
import { testPlugin } from '../src/plugin-tester.ts'
import { failuresOf } from './trial-runner.ts'

const sound = defineCheck({
  id: 'sample/alive',
  should: 'every node is alive',
  severity: 'high',
  per: 'node',
  facts: { ident: facts.ident },
  messages: { dead: { summary: '{node} is dead' } },
  run({ facts, target, report }) {
    if (facts.ident.status === 'shutting-down') report('dead', { node: target.id })
  },
})

/** A check with only the fault that a test is about. It claims to handle unavailable facts. */
const wrong = (run: Check['run'], rest: Partial<Check> = {}): Check => ({
  ...sound,
  absence: { handled: ['ident', 'views', 'own', 'earlier'] },
  run,
  ...rest,
})

const names = faultCatalogue.map(({ name }) => name).join(', ')
const observed = faultCatalogue
  .filter((fault) => fault.observed)
  .map(({ name }) => name)
  .join(', ')
const unobserved = ['RP6003', ...faultCatalogue.flatMap((fault) => (fault.observed ? [] : [fault.code]))]

describe('faults', () => {
  it('accept a check that handles unavailable facts', () => {
    expect(faults(sound)).toEqual([])
  })

  it('accept a check that reads a fact of all nodes as a map', () => {
    const mapped = defineCheck({
      id: 'sample/mapped',
      should: 'all nodes have a cluster',
      facts: { idents: facts.ident },
      run({ facts, report }) {
        for (const [node, { clusterName }] of facts.idents)
          if (clusterName === '') report(`${node} has no cluster`)
      },
    })
    expect(faults(mapped)).toEqual([])
  })

  it('reject a check that always throws an error', () => {
    const broken = wrong(() => {
      throw new Error('no such property')
    })
    expect(faults(broken)).toEqual([
      expect.stringContaining('throws an error (sample/alive: no such property'),
    ])
  })

  it('reject a finding without its fact', () => {
    const hasty = wrong(({ look, target, report }) => {
      if (look('ident').status === 'unavailable') report('dead', { node: target.id })
    })
    expect(faults(hasty, [clusterBuilder().build()])).toEqual([
      `sample/alive reports dead if the fact "ident" is unavailable (${names})`,
    ])
  })

  it('reject a finding without a custom fact that the sample clusters do not have', () => {
    const own: Check = {
      ...wrong(({ look, target, report }) => {
        if (look('own').status === 'unavailable') report('dead', { node: target.id })
      }),
      facts: { own: defineFact('sample.own', async () => 'ours', { per: 'node' }) },
    }
    expect(faults(own)).toEqual(['sample/alive reports dead if the fact "own" is unavailable (not captured)'])
    expect(faults({ ...own, absence: { spared: ['own'] } })).toEqual([])
  })

  it('reject a pass without a custom fact', () => {
    const own: Check = {
      ...wrong(({ look, target, report }) => {
        if (look('own').status === 'collected') report('dead', { node: target.id })
      }),
      facts: { own: defineFact('sample.own', async () => 'ours', { per: 'node' }) },
    }
    expect(faults(own)).toEqual(['sample/alive passes if the fact "own" is unavailable (not captured)'])
  })

  it('accept a finding about an outage if the check declares it', () => {
    const judging = wrong(
      ({ look, target, report, unknown }) => {
        const ident = look('ident')
        if (ident.status === 'collected') return
        if (unobserved.includes(ident.error.code)) return unknown(ident.error)
        report('dead', { node: target.id })
      },
      { absence: { judged: ['ident'] } },
    )
    expect(faults(judging)).toEqual([])
    const undeclared = faults({ ...judging, absence: { handled: ['ident'] } }, [clusterBuilder().build()])
    expect(undeclared).toEqual([`sample/alive reports dead if the fact "ident" is unavailable (${observed})`])
  })

  it('reject a pass without its fact', () => {
    const blind = wrong(
      ({ available, target, report }) => {
        if ([...available('views').values()].some((view) => view === null))
          report('dead', { node: target.id })
      },
      { facts: { views: facts.clusterState } },
    )
    expect(faults(blind, [clusterBuilder().build()])).toEqual([
      `sample/alive passes if the fact "views" is unavailable (${names})`,
    ])
    expect(faults({ ...blind, absence: { spared: ['views'] } }, [clusterBuilder().build()])).toEqual([])
  })

  it('accept a check that catches the error of a missing fact, because the result is still unknown', () => {
    const swallowing = wrong((context) => {
      try {
        sound.run(context)
      } catch {
        // Ignored, as if the fact were not needed.
      }
    })
    expect(faults(swallowing)).toEqual([])
  })

  it('reject a skip without its fact', () => {
    const evasive = wrong(({ look, target, report, notApplicable }) => {
      const ident = look('ident')
      if (ident.status === 'unavailable') return notApplicable('there is nothing to judge')
      if (ident.value === null) report('dead', { node: target.id })
    })
    const asked = faultCatalogue
      .filter(({ code }) => code !== 'RP6005' && code !== 'RP6006')
      .map(({ name }) => name)
    expect(faults(evasive)).toEqual([
      `sample/alive is skipped if the fact "ident" is unavailable (${asked.join(', ')})`,
    ])
    const unasked = asked.filter((name) => !observed.split(', ').includes(name))
    expect(faults({ ...evasive, absence: { reported: ['ident'] } })).toEqual([
      `sample/alive is skipped if the fact "ident" is unavailable (${unasked.join(', ')})`,
    ])
  })

  it('accept a skip for another reason or without user input', () => {
    const elsewhere = wrong(({ look, facts, target, report, notApplicable }) => {
      look('ident')
      if (target.kind === 'node') return notApplicable('it is for others')
      if (facts['ident'] === null) report('dead', { node: target.id })
    })
    expect(faults(elsewhere)).toEqual([])
    const comparing = wrong(
      ({ look, target, report, notApplicable }) => {
        const earlier = look('earlier')
        if (earlier.status === 'unavailable') return notApplicable('there is no earlier look')
        if (earlier.value === null) report('dead', { node: target.id })
      },
      { facts: { earlier: facts.earlierSnapshot } },
    )
    expect(faults(comparing)).toEqual([])
  })

  it('reject a pass without the fact of the target, but not without one fact of many', () => {
    const own = wrong(({ available, target, report }) => {
      if (available('ident').get(target.id) === null) report('dead', { node: target.id })
    })
    const looking = wrong(({ look, missing, target, report, unknown }) => {
      const { size } = missing('ident')
      if (size === 3) return unknown('nobody answers')
      if (look('ident').status === 'collected' && size > 3) report('dead', { node: target.id })
    })
    const whole = clusterBuilder().build()
    expect(faults(own, [whole])).toEqual([
      `sample/alive passes if the fact "ident" is unavailable (${names})`,
    ])
    const [complaint = '', ...others] = faults(looking, [whole])
    expect(others).toEqual([])
    expect(complaint).toContain('passes if the fact "ident" is unavailable (not captured, not requested, ')
    expect(complaint).toContain('hung')
    expect(faults({ ...looking, per: 'cluster' }, [whole]).join()).not.toContain('hung')
  })

  it('report a fact that is never read', () => {
    const lavish = { ...sound, facts: { ...sound.facts, views: facts.clusterState } }
    expect(faults(lavish)).toEqual([
      'sample/alive never reads the fact "views" in these snapshots. Add a snapshot in which it does.',
    ])
    // None of the snapshots has its own fact, so the check may end before it reads the others.
    const own = defineFact('sample.own', async () => 'ours', { per: 'node' })
    expect(faults({ ...lavish, facts: { ...lavish.facts, own } })).toEqual([])
  })

  it('report an exception', () => {
    const brittle = wrong(
      ({ available, report }) => {
        const [first] = available('views').values() as Iterable<{ readonly nodes: readonly object[] }>
        if (first!.nodes.length > 100) report('dead', { node: 'N1' })
      },
      { facts: { views: facts.clusterState } },
    )
    const [complaint = ''] = faults(brittle, [clusterBuilder().build()])
    expect(complaint).toContain('sample/alive throws an error (sample/alive: Cannot read properties')
  })
})

describe('stability', () => {
  const dying = clusterBuilder()
    .change(facts.ident, (ident) => ({ ...ident, status: 'shutting-down' as const }), 'N2')
    .build()

  it('accepts a stable check', () => {
    expect(stability(sound, [dying])).toEqual([])
  })

  it.each<readonly [string, Check['run'], string]>([
    [
      'the order of nodes',
      ({ nodes, target, report }) => {
        if (nodes[0]?.key === target.id) report('dead', { node: target.id })
      },
      'sample/alive gives a different result with a different order of nodes, partitions and keys: missing: dead for N1',
    ],
    [
      'a generation as target',
      ({ facts, report }) => {
        const { nodeId } = facts['ident'] as {
          readonly nodeId: { readonly id: number; readonly generation: number }
        }
        const id = `N${nodeId.id}:${nodeId.generation}`
        report('dead', { node: id }, { targets: [{ kind: 'node', id }] })
      },
      'sample/alive gives a different result with later generations: missing: dead for N1:1',
    ],
    [
      'the time of day',
      ({ now, target, report }) => {
        if (now < '2026-01-02') report('dead', { node: target.id })
      },
      'sample/alive gives a different result with all times one day later: missing: dead for N1',
    ],
    [
      'an LSN',
      ({ facts, target, report }) => {
        const [tail] = (facts['views'] as { nodes: { partitions: { durableLsn: string }[] }[] }).nodes
        if (Number(tail?.partitions[0]?.durableLsn) < 1_000) report('dead', { node: target.id })
      },
      'sample/alive gives a different result with later LSNs: missing: dead for N1',
    ],
  ])('reports a check that depends on %s', (_, run, text) => {
    const read = { ident: facts.ident, views: facts.clusterState }
    expect(stability(wrong(run, { facts: read }), [clusterBuilder().build()]).join('\n')).toContain(text)
  })

  it('reports a check that keeps state', () => {
    let calls = 0
    const remembering = wrong(({ target, report }) => {
      calls += 1
      if (calls === 1) report('dead', { node: target.id })
    })
    expect(stability(remembering, [dying])[0]).toContain(
      'sample/alive gives a different result with the same snapshot again',
    )
  })
})

describe('a plugin', () => {
  const prose = [
    '# sample/alive',
    '## What it checks\n\nWhether nodes live.',
    '## Why it matters\n\nThe dead serve nobody.',
    '## What to do\n\n### dead\n\nStart it.',
  ].join('\n\n')
  const pluginOf = (check: Check, page: string | undefined) =>
    definePlugin('sample', [check], { page: async () => page })
  const failures = (check: Check, page?: string) =>
    failuresOf((runner) => testPlugin(runner, pluginOf(check, page), { snapshots: [] }))

  it('passes with a sound check and its page', async () => {
    expect(await failures(sound, prose)).toEqual([])
  })

  it('fails with one test for each problem', async () => {
    const blind = wrong(({ nodes, available, target, report }) => {
      if (available('ident').size > 9 || nodes[0]?.key === target.id) report('dead', { node: target.id })
    })
    const failed = await failures(blind)
    expect(failed.map(({ name }) => name)).toEqual([
      'reports unavailable facts as unknown',
      'does not depend on order, generations or time',
      'has a complete documentation page',
    ])
    expect(failed[2]?.text).toContain('sample/alive has no page')
  })

  it('fails if a page has the title of another check', async () => {
    const page = prose.replace('sample/alive', 'sample/awake')
    expect((await failures(sound, page)).map(({ text }) => text).join()).toContain(
      'sample/alive: the first line must be "# sample/alive"',
    )
  })
})
