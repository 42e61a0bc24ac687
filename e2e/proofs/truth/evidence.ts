import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LocalCluster } from '@restate-preflight/local-cluster'
import type { Callers } from '@restate-preflight/local-cluster/harness'
import type { Judgement, Seen } from './judgement.ts'
import type { ToolRun } from './tool.ts'

export interface Wrong {
  readonly run: ToolRun
  readonly verdict: Judgement['verdict']
  readonly seen: Seen
  readonly callers: Callers
  readonly cluster: LocalCluster
}

/** Saves the actual state of the cluster next to the report and snapshot of a run, and renames the folder accordingly. */
export const keepEvidence = async (folder: string, name: string, wrong: Wrong): Promise<string> => {
  const { run, verdict, seen, callers, cluster } = wrong
  const seconds = (ms: number): string => `${((ms - run.beganMs) / 1_000).toFixed(1)} s`
  const tables = [
    ['partitions', 'list'],
    ['logs', 'list'],
    ['nodes', 'list'],
  ]
  // If all nodes are down, there are no tables.
  await Promise.allSettled(
    tables.map(async (args) => {
      const { stdout, stderr } = await cluster.restatectl(args, { timeoutMs: 10_000 })
      await writeFile(join(folder, `${args.join('-')}.txt`), stdout + stderr)
    }),
  )
  const unanswered = callers.calls.filter(({ answeredMs }) => answeredMs === null)
  const truth = {
    verdict,
    run,
    nodes: cluster.nodes.map((node) => ({
      name: node.name,
      address: node.address,
      up: node.running && !node.paused,
    })),
    // Times are relative to the start of the run.
    interventions: seen.interventions.map(({ text, beganMs, endedMs }) => ({
      text,
      began: seconds(beganMs),
      ended: endedMs === null ? null : seconds(endedMs),
    })),
    breakages: seen.breakages.map(({ text, beganMs, repairedMs }) => ({
      text,
      began: seconds(beganMs),
      repaired: repairedMs === null ? null : seconds(repairedMs),
    })),
    serviceCalls: seen.serviceCalls
      .filter(({ endedMs }) => endedMs === null || endedMs > run.beganMs - 60_000)
      .map(({ handler, beganMs, endedMs, error }) => {
        const end = endedMs === null ? 'is open' : `ended at ${seconds(endedMs)}: ${error ?? 'as expected'}`
        return `${handler} began at ${seconds(beganMs)}, ${end}`
      }),
    unanswered: unanswered.map(({ partition, key, beganMs, givenUpMs, attempts }) => ({
      partition,
      key,
      began: seconds(beganMs),
      givenUp: givenUpMs === null ? null : seconds(givenUpMs),
      attempts: attempts.map((attempt) => ({
        ...attempt,
        beganMs: undefined,
        began: seconds(attempt.beganMs),
      })),
    })),
  }
  await writeFile(join(folder, 'truth.json'), `${JSON.stringify(truth, null, 2)}\n`)
  const kept = join(folder, '..', name)
  await rename(folder, kept)
  return kept
}
