// @module-tag clusters
import { readFile } from 'node:fs/promises'
import { startCluster, type LocalCluster, type ServerVersion } from '@restate-preflight/local-cluster'
import { simulate, type SimulatedCluster, type Step } from '@restate-preflight/testkit/simulation'
import { comparable } from '@restate-preflight/testkit/comparable'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { playStep } from './play-step.ts'
import { check, type Report } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'
import { versionsOfRun } from '../../src/versions-of-run.ts'

const partitions = 2

/**
 * Runs the same script on a real and on a simulated cluster of each version, and checks both with the packed command, in the
 * profile that reads everything. The fast tests compare more situations, but with recordings, which have fewer facts.
 */
const bootstrap: readonly Stage[] = [
  {
    title: 'waits to be provisioned',
    // Right after its start, a process cannot answer every request.
    steps: [{ do: 'advance', ms: 2_000 }],
    through: ['n1', 'n2', 'n3'],
  },
  {
    title: 'serves',
    // Old enough that nothing counts as recently started, regardless of how long the test has taken so far.
    steps: [{ do: 'provision', node: 'n1' }, { do: 'settle' }, { do: 'advance', ms: 15_000 }],
    through: ['n1'],
    // Absent until there is a deployment and a rule. This is not the same as a failed read.
    absent: ['schema_registry', 'rule_book'],
  },
]

/** Further stages for the newest version. */
const losses: readonly Stage[] = [
  {
    title: 'has lost a node',
    steps: [
      { do: 'kill', node: 'n3' },
      { do: 'advance', ms: 2_500 },
    ],
    through: ['n1'],
    // By then, all nodes have noticed. Replicas and leaders are about to move, before or after the snapshot is taken.
    moves: true,
  },
  {
    title: 'has lost its quorum',
    steps: [
      { do: 'kill', node: 'n2' },
      { do: 'advance', ms: 7_000 },
    ],
    through: ['n1'],
    moves: true,
  },
]

const stagesOf = {
  '1.8.1': [...bootstrap, ...losses],
  '1.6.2': bootstrap,
} as const satisfies { readonly [version in ServerVersion]?: readonly Stage[] }

interface Stage {
  readonly title: string
  readonly steps: readonly Step[]
  readonly through: readonly string[]
  readonly moves?: boolean
  /** Metadata keys that are known to be absent from the store. */
  readonly absent?: readonly string[]
}

/** Facts that contain the placement of replicas. */
const placement = ['metadata.logs', 'node.cluster-state', 'partition.epoch']
/** Findings that depend on what the lost node led and on how far others have taken over. Their severity depends on it, too. */
const ofPlacement =
  /^consistency\/(?:leader-in-replica-set|leader-matches-epoch|leaders-are-newest|replicas-run|sequencers-run) |^health\/partition-led /

const look = async (addresses: readonly string[], { moves = false }: Stage) => {
  const report = await check(addresses.join(','), {
    args: ['audit', '--confirm', 'off', '--rpc-timeout', '6s'],
  })
  const snapshot = comparable(JSON.parse(await readFile(report.snapshotFile, 'utf8')))
  const { state } = report.cluster.lifecycle
  return {
    // While replicas move, the cluster may or may not be reconfiguring already.
    state: moves && state === 'reconfiguring' ? 'degraded' : state,
    nodes: report.cluster.nodes.map(({ name, state }) => `${name ?? '-'} ${state}`).toSorted(),
    verdict: report.verdict,
    exitCode: report.gate.exitCode,
    findings: findingsIn(report, moves),
    unknown: report.checks.filter(({ outcome }) => outcome === 'unknown').map(({ id }) => id),
    snapshot: Object.fromEntries(
      Object.entries(snapshot)
        .filter(([fact]) => !moves || !placement.includes(fact))
        .map(([fact, values]) => [fact, fact === 'partition.epoch' ? withoutLeaders(values) : values]),
    ),
  }
}

/** A real cluster can store a leader from before the replicas were last moved. */
const withoutLeaders = (epochs: object): object =>
  Object.fromEntries(
    Object.entries(epochs).map(([partition, epoch]) => [
      partition,
      { ...(epoch as object), leads: undefined },
    ]),
  )

const findingsIn = ({ findings }: Report, moves: boolean): readonly string[] =>
  findings
    .filter(({ severity }) => severity !== 'info')
    .map(({ check: id, message, severity }) => (moves ? `${id} ${message}` : `${id} ${message} ${severity}`))
    .filter((finding) => !moves || !ofPlacement.test(finding))

const compare = (version: keyof typeof stagesOf): void => {
  stopAfterFailure()
  let real: LocalCluster
  let simulated: SimulatedCluster

  beforeAll(async () => {
    real = await startCluster({ nodes: 3, version })
    simulated = await simulate({ nodes: 3, partitions, version, from: 'waiting' })
  })
  afterAll(async () => {
    await real.stop()
    await simulated.stop()
  })

  it.each(stagesOf[version])('$title', { concurrent: false }, async (stage) => {
    for (const step of stage.steps) {
      // The comparison is repeated for as long as a real cluster needs.
      if (step.do !== 'advance') await playStep(real, step, { partitions })
      await simulated.run([step])
    }
    const addressesIn = (cluster: LocalCluster | SimulatedCluster) =>
      stage.through.map((name) => cluster.node(name).address)
    const settles = stage.steps.some((step) => step.do === 'settle')
    const seen = () => look(addressesIn(real), stage)
    // On a busy machine, both can be late, and while something moves, the snapshot may be taken when a real server gives up a connection.
    await vi.waitFor(async () => {
      const expected = await look(addressesIn(simulated), stage)
      for (const key of stage.absent ?? [])
        expect(expected.snapshot['metadata.stored']).toHaveProperty(key, null)
      expect(await (settles ? real.whileNothingMoves(seen) : seen())).toEqual(expected)
    }, eventually)
  })
}

const title = 'the same script on a real and on a simulated cluster of %s'
describe.concurrent.each(versionsOfRun().filter((version) => version !== '1.7.12'))(title, compare)
