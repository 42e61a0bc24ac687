import { readdirSync, readFileSync } from 'node:fs'
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { factOf, laterKeys, parseRecording, type Recording } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  scenarios,
  simulate,
  type ScenarioName,
  type SimulatedVersion,
  type Step,
} from '@restate-preflight/testkit/simulation'
import { comparable } from '@restate-preflight/testkit/comparable'
import { describe, expect, it } from 'vitest'
import { judge, missingFacts } from './judge.ts'
import { checkSimulated } from './simulated.ts'
import { summary } from './summary.ts'

/**
 * Shows how accurate the simulation is. Each scenario is compared with the snapshot of a real cluster in the same situation:
 * the snapshots, and the results of the checks, must be the same.
 */
interface Likeness {
  /** The real cluster was compared with its state before the step with this number. */
  readonly sinceStep?: number
  /** A node does not answer, and this is how long to wait for it. */
  readonly patienceMs?: number
  /** Only the given address was asked, and only once. */
  readonly alone?: boolean
  /** Expected differences in the snapshot or in its results, by the start of their path. The page explains them. */
  readonly differs?: readonly string[]
}

const likenesses: Readonly<Record<ScenarioName, Likeness>> = {
  unprovisioned: {},
  bootstrapping: {
    differs: [
      'snapshot/node.cluster-state/n2/partitions',
      'snapshot/partition.epoch/2/claimed',
      'summary/counted',
    ],
  },
  healthy: {},
  'node-killed': {
    differs: [
      'snapshot/node.cluster-state/n1/partitions',
      'snapshot/node.cluster-state/n2/nodes',
      'summary/coverage',
      'summary/others',
    ],
  },
  'node-hung': {
    patienceMs: 1_000,
    differs: ['snapshot/node.settings/n2', 'summary/coverage', 'summary/unknown'],
  },
  // In the recording, the node that is left leads a partition, so one more check can run.
  'quorum-lost': { differs: ['summary/coverage'] },
  'metadata-leader-stopped': { sinceStep: 2, patienceMs: 1_000 },
  orphan: {},
  'wrong-advertised-address': {},
  'wrong-cluster-name': {
    differs: [
      'snapshot/node.metadata-server/n1/leader',
      'snapshot/partition.epoch/1/leads',
      'snapshot/partition.epoch/3/leads',
      'summary/counted',
      'summary/others',
    ],
  },
  'log-store-lost': {
    differs: ['snapshot/node.cluster-state/n2', 'summary/counted', 'summary/others'],
  },
  // The recording was made with an earlier re-check.
  'partition-table-gap': { differs: ['summary/counted', 'summary/others'] },
  // Its recording ends before the refusal is confirmed, which changes the order of its two findings.
  'partition-table-overlap': { differs: ['summary/counted'] },
  'envelope-regress': { sinceStep: 6, differs: ['summary/counted', 'summary/others'] },
  'epoch-undecodable': { sinceStep: 3 },
  'node-removed': {},
  'containers-healed': {},
  'containers-isolated': {
    patienceMs: 1_000,
    differs: [
      'snapshot/node.cluster-state/n1/partitions',
      'snapshot/node.cluster-state/n2/partitions',
      'summary/others',
    ],
  },
  // In the recording, the node that was asked has the sequencer of a log, so one more check can run.
  'containers-isolated-asked-alone': { patienceMs: 1_000, alone: true, differs: ['summary/coverage'] },
}

const startsAt = new Date('2026-01-01T12:00:00Z')
const recorded = (name: ScenarioName): Recording => {
  const file = new URL(`./recorded/${name}.json`, import.meta.url)
  return parseRecording(readFileSync(file, 'utf8'), name)
}

/** Every scenario has a recording. */
const names = Object.keys(scenarios) as readonly ScenarioName[]

/** The version of the real cluster. It does not matter before a cluster is provisioned. */
const versionOf = (real: Snapshot) =>
  valueOf(real, facts.nodesConfiguration)?.nodes[0]?.binaryVersion as SimulatedVersion | undefined

const played = async (name: ScenarioName, real: Recording, confirm: 'off' | 'findings') => {
  const version = versionOf(real)
  const { cluster: options, steps, through } = scenarios[name]
  const { sinceStep, patienceMs, alone = false } = likenesses[name]
  await using cluster = await simulate({
    ...options,
    ...(version !== undefined && { version }),
    from: 'waiting',
    startsAt,
  })
  const look = (since?: Snapshot) =>
    checkSimulated(cluster, {
      through,
      alone,
      confirm,
      as: real,
      ...(since !== undefined && { since }),
      ...(patienceMs !== undefined && { patienceMs }),
    })
  if (sinceStep === undefined) {
    await cluster.run(steps)
    return await look()
  }
  await cluster.run((steps as readonly Step[]).slice(0, sinceStep))
  const { recording } = await look()
  await cluster.run((steps as readonly Step[]).slice(sinceStep))
  return await look(recording)
}

/** The recordings do not list edits of the metadata, and their scenarios have none. */
const withoutEdits = (real: Recording): Recording => {
  const fact = factOf(real, facts.earlierSnapshot)
  if (fact.status === 'unavailable') return real
  const cluster = { ...fact, value: { edits: [], ...fact.value } }
  return { ...real, facts: { ...real.facts, [facts.earlierSnapshot.id]: { cluster } } }
}

/** Whether rounded figures differ would depend on the number of checks. */
const exactSummary = (report: Report) => ({ ...summary(report), coverage: report.coverage })

describe('a simulated cluster behaves like the real one', () => {
  it('in scenarios that are recorded', () => {
    const files = new Set(readdirSync(new URL('./recorded/', import.meta.url)))
    expect(names.filter((name) => !files.has(`${name}.json`))).toEqual([])
  })

  it.each(names)('%s', async (name) => {
    const real = recorded(name)
    const looksOnce = real.rereads === undefined || likenesses[name].alone === true
    const { report, recording } = await played(name, real, looksOnce ? 'off' : 'findings')
    const found = {
      snapshot: comparable(readAs(real, recording)),
      // A recording with a single snapshot is judged without re-checks.
      summary: exactSummary(
        looksOnce ? await judge({ ...recording, facts: readAs(real, recording).facts, rereads: [] }) : report,
      ),
    }
    const expected = {
      snapshot: comparable(withoutCostly(real)),
      summary: exactSummary(await judge(withoutEdits(real))),
    }
    const { differs = [] } = likenesses[name]
    const differing = differences(found, expected)
    expect(differing.filter(({ at }) => !differs.some((place) => at.startsWith(place)))).toEqual([])
    // Differences that no longer exist must be removed from the list and from the page.
    expect(differs.filter((place) => !differing.some(({ at }) => at.startsWith(place)))).toEqual([])
  })
})

/** Older recordings contain facts that only audits read now. */
const withoutCostly = (real: Snapshot): Snapshot => {
  const costly = new Set(Object.values(facts).flatMap((fact) => (fact.costly === true ? [fact.id] : [])))
  return { ...real, facts: Object.fromEntries(Object.entries(real.facts).filter(([id]) => !costly.has(id))) }
}

/** Settings that were not read when the recordings were made. */
const laterSettings = ['worker.invoker.concurrent-invocations-limit']

/** A snapshot without the keys, settings and facts that the older recording does not have. */
const readAs = (real: Snapshot, look: Snapshot): Snapshot => {
  const isRead = (key: string) => real.facts[facts.stored.id]?.[key] !== undefined
  const unread = [...laterKeys.filter((key) => !isRead(key)), ...laterSettings]
  const without = (of: object) =>
    Object.fromEntries(Object.entries(of).filter(([key]) => !unread.some((each) => each === key)))
  const inEach = (id: string) =>
    Object.fromEntries(
      Object.entries(look.facts[id] ?? {}).map(([subject, fact]) => [
        subject,
        fact.status === 'collected' ? { ...fact, value: without(fact.value as object) } : fact,
      ]),
    )
  const missing = missingFacts(real)
  const common = Object.entries(look.facts).filter(([id]) => !missing.includes(id))
  return {
    ...look,
    facts: {
      ...Object.fromEntries(common),
      [facts.stored.id]: without(look.facts[facts.stored.id] ?? {}),
      [facts.storedAfter.id]: inEach(facts.storedAfter.id),
      ...(!missing.includes(facts.settings.id) && { [facts.settings.id]: inEach(facts.settings.id) }),
    },
  }
}

interface Difference {
  readonly at: string
  readonly simulated: unknown
  readonly real: unknown
}

const differences = (simulated: unknown, real: unknown, at = ''): readonly Difference[] => {
  if (JSON.stringify(simulated) === JSON.stringify(real)) return []
  if (!isObject(simulated) || !isObject(real)) return [{ at, simulated, real }]
  const keys = new Set([...Object.keys(simulated), ...Object.keys(real)])
  return [...keys].flatMap((key) => differences(simulated[key], real[key], at === '' ? key : `${at}/${key}`))
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null
