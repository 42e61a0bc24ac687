// @module-tag commands
/**
 * No command says yes without evidence, by whichever way it came in. The truth is the fault that the test has injected.
 * Each change tries one outage through the Admin API, and `.ci/weekly short` crosses all outages with all ways in.
 */
import { randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { deployment, handlerOutcomes, outcomes, service } from '@restate-preflight/testkit'
import {
  simulate,
  type SimulatedCluster,
  type SimulationOptions,
} from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, binary, fixture, preflight } from '../../src/preflight.ts'
import { isRepeat } from '../../src/versions-of-run.ts'

interface Outage {
  readonly cluster?: SimulationOptions
  readonly killed?: readonly string[]
  readonly cutOff?: string
  /** Set if all partitions still answer queries. limits.md lists such outages. */
  readonly isHiddenFromAdminApi?: true
}

const storeNode = { roles: ['metadata-server'] } as const
const worker = { roles: ['worker'] } as const
const withoutWorker = { roles: ['admin', 'http-ingress', 'log-server', 'metadata-server'] } as const
const outages: Readonly<Record<string, Outage>> = {
  'two of three nodes are dead': { killed: ['n2', 'n3'] },
  'the only worker is dead': { cluster: { nodes: [withoutWorker, worker], replication: 1 }, killed: ['n2'] },
  'the node is cut off from the others': { cluster: { partitions: 12 }, cutOff: 'n1' },
  'the cluster is not provisioned': { cluster: { from: 'waiting' } },
  'only the metadata store has lost its quorum': {
    cluster: { nodes: [{}, storeNode, storeNode], replication: 1 },
    killed: ['n2', 'n3'],
    isHiddenFromAdminApi: true,
  },
}

const profiles = ['default', 'pre-deploy', 'maintenance', 'audit', 'extended']
const gates = profiles.flatMap((profile) => [`check ${profile}`, `gate ${profile}`])
const aboutNodes = ['check maintenance', 'gate maintenance', 'can-i stop n1', 'can-i restart n1']
/** Simulated clusters cannot try a registration, so `missed-warnings` asks `can-i register` on real ones. */
const aboutServices = ['can-i remove deployment dp_old', 'verify']
const live = ['wait', 'serve', 'verify']
const commands = [...new Set([...gates, ...aboutNodes, ...aboutServices, ...live])]

interface Way {
  readonly flags: (cluster: SimulatedCluster) => Promise<readonly string[]> | readonly string[]
  readonly env?: (cluster: SimulatedCluster) => Record<string, string>
  /** The commands that do not take it. */
  readonly refuses?: readonly string[]
  /** Further commands that cannot say yes through it, even about a healthy cluster. */
  readonly lacks?: readonly string[]
  readonly isAdminApi?: true
  readonly isFabricOnly?: true
}

const byNode = (cluster: SimulatedCluster) => ['-s', cluster.node('n1').address]
const byAdminUrl = (cluster: SimulatedCluster) => ['--admin-url', cluster.adminUrl ?? '']
const saved = (flags: typeof byNode) => async (cluster: SimulatedCluster) => {
  const file = fixture(`${randomUUID()}.json`)
  await preflight(['check', 'audit', ...flags(cluster), '--settle', '0', '--save-snapshot', file], {
    env: patience,
  })
  return ['--from', file]
}

const ways: Readonly<Record<string, Way>> = {
  'the Admin API': { flags: byAdminUrl, refuses: aboutNodes, isAdminApi: true },
  "Restate's CLI": {
    flags: () => [],
    env: ({ adminUrl }) => ({ RESTATE_ADMIN_URL: adminUrl ?? '' }),
    lacks: aboutNodes,
    isAdminApi: true,
  },
  'a node': { flags: byNode },
  'only the fabric port': { flags: () => [], lacks: aboutServices, isFabricOnly: true },
  'one address': {
    flags: (cluster) => [...byNode(cluster), '-S'],
    lacks: [...gates, ...aboutNodes, 'serve'],
  },
  'a snapshot of the nodes': { flags: saved(byNode), refuses: [...live, ...aboutServices] },
  'a snapshot of the Admin API': {
    flags: saved(byAdminUrl),
    refuses: [...live, ...aboutServices],
    lacks: aboutNodes,
    isAdminApi: true,
  },
}

/** The simulated nodes run in this process, which a busy machine can delay. */
const patience = { RESTATE_PREFLIGHT_CONNECT_TIMEOUT: '60s', RESTATE_PREFLIGHT_RPC_TIMEOUT: '60s' }

const services = {
  deployments: [
    deployment({ id: 'dp_old', address: 'http://old:9080/', createdAt: '2025-01-01T00:00:00.000Z' }),
    deployment(),
  ],
  services: [service()],
  outcomes: outcomes([handlerOutcomes()]),
}

const some = <T>(table: Readonly<Record<string, T>>) =>
  Object.entries(table).slice(0, isRepeat ? undefined : 1)

describe.each(some(ways))('through %s', (_, way) => {
  it('each command says yes to a healthy cluster', async () => {
    const able = commands.filter((command) => ![way.refuses, way.lacks].flat().includes(command))
    expect(await sayingYes(able, way, {})).toEqual(able)
  })

  const seen = some(outages).filter(([, outage]) => !(outage.isHiddenFromAdminApi && way.isAdminApi))
  it.each(seen)('no command says yes if %s', async (_, outage) => {
    // Stopping a node that is cut off is the repair.
    const asked = commands
      .filter((command) => !way.refuses?.includes(command))
      .filter((command) => !command.endsWith(` ${outage.cutOff}`))
    expect(await sayingYes(asked, way, outage)).toEqual([])
  })
})

it('names the way to deploy during an outage, and that way works', async () => {
  await using cluster = await broken({ killed: ['n2', 'n3'] }, {})
  const gate = (...flags: readonly string[]) =>
    preflight(['gate', 'pre-deploy', ...byAdminUrl(cluster), ...flags, '--', 'echo', 'deployed'], {
      env: patience,
    })
  const refused = await gate()
  expect(refused).toMatchObject({ exitCode: 3, stdout: '' })
  const [, flag = '', value = ''] = /anyway,\s+add\s+(\S+)\s+(\w+)/.exec(refused.stderr) ?? []
  const forced = await gate(flag, value)
  expect(forced).toMatchObject({ exitCode: 0, stdout: 'deployed' })
  expect(forced.stderr).not.toMatch(/^✓/)
})

const broken = async ({ cluster: shape, killed = [], cutOff }: Outage, { isFabricOnly }: Partial<Way>) => {
  const cluster = await simulate({ ...shape, ...(!isFabricOnly && { services }) })
  for (const node of killed) await cluster.kill(node)
  if (cutOff !== undefined) await cluster.partition([], [cutOff])
  await cluster.advance(600_000)
  return cluster
}

const sayingYes = async (asked: readonly string[], way: Way, outage: Outage): Promise<readonly string[]> => {
  await using cluster = await broken(outage, way)
  const config = fixture(`${randomUUID()}.json`)
  const settings = {
    profiles: { extended: { extends: 'pre-deploy', failOn: 'critical' } },
    settle: '0s',
    ...(way.isFabricOnly && {
      clusters: { shop: { addresses: [cluster.node('n1').address], ingress: { probes: false } } },
    }),
  }
  await writeFile(config, JSON.stringify(settings))
  const flags = ['--config', config, ...(await way.flags(cluster))]
  // Requests to a node that is cut off last until their timeout.
  const env = {
    ...patience,
    ...(outage.cutOff && { RESTATE_PREFLIGHT_RPC_TIMEOUT: '5s' }),
    ...way.env?.(cluster),
  }
  const yes = new Set<string>()
  const waiting = [...asked]
  const work = async () => {
    for (let command = waiting.shift(); command !== undefined; command = waiting.shift())
      if (await saysYes(command, flags, env, outage)) yes.add(command)
  }
  await Promise.all([work(), work(), work(), work()])
  return asked.filter((command) => yes.has(command))
}

const saysYes = async (
  command: string,
  flags: readonly string[],
  env: Record<string, string>,
  outage: Outage,
) => {
  if (command === 'serve') return isHealthy(flags, env)
  const words = command.split(' ')
  const isHealthyTwin = Object.keys(outage).length === 0
  const rest: Readonly<Record<string, readonly string[]>> = {
    check: apartFromPace,
    gate: [...apartFromPace, '--', 'true'],
    wait: ['--for', 'serving', '--timeout', isHealthyTwin ? '2m' : '5s'],
    verify: ['--for', '1s', '--min-calls', '1'],
  }
  const { exitCode, stderr } = await preflight(
    [...words, ...flags, ...(rest[command] ?? rest[words[0] ?? ''] ?? [])],
    { env },
  )
  // A usage error or a crash would prove nothing.
  expect([0, 1, 3, 4, 5], `${command}: ${stderr}`).toContain(exitCode)
  return exitCode === 0
}

/** The answer of /health after the first check. */
const isHealthy = async (flags: readonly string[], env: Record<string, string>): Promise<boolean> => {
  const [port] = await findFreePorts(1)
  const url = `http://127.0.0.1:${port}`
  // The other commands get no history: one that is named and does not exist yet would refuse restarts.
  const own = ['--history', fixture(`${randomUUID()}.db`), '--listen', `127.0.0.1:${port}`]
  const serving = execa(binary(), ['serve', ...flags, ...apartFromPace, ...own], {
    env,
    reject: false,
  })
  try {
    const ended = serving.then(({ stderr }) => Promise.reject(new Error(stderr)))
    const checked = vi.waitFor(
      async () => {
        const [first] = (await (await fetch(`${url}/api/clusters`)).json()) as {
          name: string
          verdict: string | null
        }[]
        expect(first?.verdict).toEqual(expect.any(String))
        return first?.name
      },
      { ...eventually, interval: 300 },
    )
    return (await fetch(`${url}/health/${await Promise.race([checked, ended])}`)).ok
  } finally {
    serving.kill()
    await serving
  }
}
