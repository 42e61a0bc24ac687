import { mkdtemp } from 'node:fs/promises'
import {
  developerAt,
  type LocalCluster,
  type LocalNode,
  serveServices,
} from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { expect } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, fixture, type Outcome, preflight, type Report } from '../../src/preflight.ts'

/** A user with a history in the default place, and a working directory. */
export const createUser = async (cluster: LocalCluster) => {
  const folder = await mkdtemp(fixture('restarts-'))
  const run = (line: string, ...more: readonly string[]): Promise<Outcome> => {
    const addresses = cluster.nodes.flatMap(({ running, paused, address }) =>
      running && !paused ? address : [],
    )
    const args = [...line.split(' '), '-s', addresses.join(), ...more]
    return preflight(args, { cwd: folder, env: { XDG_STATE_HOME: folder } })
  }
  const audit = async (): Promise<Report> =>
    JSON.parse((await run('check audit --record -o json', ...apartFromPace)).stdout) as Report
  /** A cache that lags would forbid restarts by itself. */
  const waitForCaches = (key: string) =>
    expect
      .poll(
        async () => JSON.parse((await run(`metadata versions ${key} -o json`)).stdout) as unknown,
        eventually,
      )
      .toMatchObject({ keys: [{ agrees: true }] })
  return { folder, run, audit, waitForCaches }
}

/** The words of a screen, without its line breaks. */
export const unwrap = ({ stdout, stderr }: Outcome): string => `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')

/** A service that counts how often it has charged, and a caller that repeats the same eight payments with their idempotency keys. */
export const startPayments = async (cluster: LocalCluster) => {
  let charged = 0
  const handlers = { charge: async () => ++charged }
  const served = await serveServices([service({ name: 'Payment', handlers })], cluster)
  await developerAt(cluster.node('n1')).register(served)
  const pay = async ({ ingressUrl }: LocalNode, order: number): Promise<boolean> => {
    const headers = { 'idempotency-key': `order-${order}` }
    const signal = AbortSignal.timeout(5_000)
    return (await fetch(`${ingressUrl}/Payment/charge`, { method: 'POST', headers, signal })).ok
  }
  return {
    /** Pays through each node that runs, and returns the number of all charges so far. */
    payAll: async (): Promise<number> => {
      for (const node of cluster.nodes.filter(({ running }) => running))
        for (let order = 0; order < 8; order++)
          await expect.poll(() => pay(node, order), eventually).toBe(true)
      return charged
    },
    [Symbol.asyncDispose]: async () => served[Symbol.asyncDispose](),
  }
}

/** Puts the features back as the page says, with the names in the finding. */
export const restoreFeatures = async (cluster: LocalCluster, { findings }: Report): Promise<void> => {
  const details = findings.find(({ message }) => message === 'features-lost')?.details ?? ''
  const value = /it had (.*?)\./.exec(details)?.[1]?.split(/, | and /)
  await cluster.patchMetadata('nodes_config', JSON.stringify([{ op: 'add', path: '/features', value }]))
}

export const readMetadata = async (cluster: LocalCluster, key: string): Promise<string> =>
  (await cluster.restatectl(['metadata', 'get', '--key', key])).stdout

export const assignLogs = (cluster: LocalCluster, ...logs: readonly number[]) =>
  cluster.patchMetadata(
    'partition_table',
    JSON.stringify(logs.map((value, index) => ({ op: 'add', path: `/partitions/${index}/1/log_id`, value }))),
  )
