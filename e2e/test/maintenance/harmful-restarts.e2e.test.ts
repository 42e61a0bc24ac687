// @module-tag depth
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import {
  lacksServer,
  type LocalCluster,
  type LocalClusterOptions,
  type ProvisionOptions,
  restatectlBinary,
  serveRestarts,
  startPostgres,
  whyNoPostgres,
} from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { expect, it, onTestFinished } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { type Report, stepsText } from '../../src/preflight.ts'
import { type Answer, askToRemove, loseNodes, removeNodes, startWithCounters } from './removal.ts'
import { assignLogs, createUser, readMetadata, restoreFeatures, startPayments, unwrap } from './restarts.ts'

const env = { RESTATE_METADATA_UPDATE_INTERVAL: '200ms' }

/** A cluster with counters, and a user who has recorded an audit of it. */
const startAudited = async (options: LocalClusterOptions, layout: ProvisionOptions = {}) => {
  const { cluster, witness } = await startWithCounters({ env, ...options }, layout)
  await cluster.waitUntilServing()
  const user = await createUser(cluster)
  await user.audit()
  return { cluster, witness, ...user }
}

type User = Awaited<ReturnType<typeof createUser>>

/** Each command that stops a node refuses because of this check. Shortly after a start, the answer is "not now". */
const expectBan = async ({ run, folder }: User, check: string): Promise<Answer> => {
  const gate = await run('gate maintenance', '--', 'touch', 'restarted')
  expect.soft(unwrap(gate)).toContain(`Do not restart any node (${check})`)
  const plan = await run('plan rolling-restart --downtime 2m --wait 1s', '--run', 'touch restarted # {name}')
  const answer = await run('can-i restart n1 --downtime 2m -o json')
  expect.soft(JSON.parse(answer.stdout)).toMatchObject({ consequences: [`check:${check}`] })
  expect.soft([gate.exitCode, plan.exitCode]).toEqual([1, expect.toBeOneOf([4, 5])])
  expect(existsSync(join(folder, 'restarted'))).toBe(false)
  return JSON.parse(answer.stdout) as Answer
}

const expectYes = async ({ run }: User, node = 'n1'): Promise<void> => {
  const answer = await run(`can-i restart ${node} --downtime 2m --wait 2m`)
  expect(answer.exitCode, answer.stdout).toBe(0)
}

const joinOldNode = async () => {
  const user = await startAudited(
    { version: '1.7.12', nodes: [{}, { deferred: true }] },
    { logReplication: 1, partitionReplication: 1 },
  )
  const payments = await startPayments(user.cluster)
  onTestFinished(() => payments[Symbol.asyncDispose]())
  expect(await payments.payAll()).toBe(8)
  await user.cluster.node('n2').start({ version: '1.6.2' })
  await expect.poll(() => readMetadata(user.cluster, 'nodes_config'), eventually).toContain('"1.6.2"')
  await user.cluster.waitUntilServing()
  await user.waitForCaches('nodes_config')
  return { ...user, payments }
}

it('keeps the idempotency keys after a node of 1.6.2 has joined, by the steps of the page', async ({
  skip,
}) => {
  skip(lacksServer('1.6.2'))
  const { cluster, payments, ...user } = await joinOldNode()
  await expectBan(user, 'consistency/features-kept')
  await restoreFeatures(cluster, await user.audit())
  await user.waitForCaches('nodes_config')
  await expectYes(user, 'n2')
  await operatorOf(() => cluster).restart('n2', { version: '1.7.12' })
  await expectYes(user)
  await user.witness.expectCallsAcrossRestart()
  expect(await payments.payAll()).toBe(8)
})

it('forbids no restart once all nodes have started without the features', async ({ skip }) => {
  skip(lacksServer('1.6.2'))
  const { cluster, payments, ...user } = await joinOldNode()
  await user.audit()
  await operatorOf(() => cluster).restart('n2', { version: '1.7.12' })
  await user.witness.expectCallsAcrossRestart()
  const charged = await payments.payAll()
  expect(charged).toBeGreaterThan(8)
  const { findings } = await user.audit()
  expect(findings.map(({ message }) => message)).toContain('features-lost')
  await expectYes(user)
  await user.witness.expectCallsAcrossRestart()
  expect(await payments.payAll()).toBe(charged)
})

const sharding = ['controlled-idempotent-sharding']

const setFeatures = async (cluster: LocalCluster, value: readonly string[]): Promise<void> => {
  await cluster.patchMetadata('nodes_config', JSON.stringify([{ op: 'add', path: '/features', value }]))
}

it.for([
  ['lost', sharding, []],
  ['added', [], sharding],
] as const)(
  'charges no payment twice if features are %s after an allowed restart',
  async ([, good, changed]) => {
    const { cluster, witness } = await startWithCounters({ env, nodes: 1 }, { partitions: 4 })
    await setFeatures(cluster, good)
    await witness.expectCallsAcrossRestart()
    await using payments = await startPayments(cluster)
    await using restarts = await serveRestarts(cluster)
    const user = await createUser(cluster)
    const change = async (features: readonly string[]): Promise<void> => {
      await setFeatures(cluster, features)
      await user.waitForCaches('nodes_config')
    }
    expect(await payments.payAll()).toBe(8)
    await user.audit()
    await expectYes(user)
    await witness.expectCallsAcrossRestart()

    await change(changed)
    await expectBan(user, 'consistency/features-kept')
    expect((await user.audit()).gate.exitCode).toBe(1)
    await expectBan(user, 'consistency/features-kept')
    await change(good)
    await expectYes(user)
    await witness.expectCallsAcrossRestart()
    expect(await payments.payAll()).toBe(8)

    // This time, the node starts with the change before any run has seen it.
    await change(changed)
    await user.audit()
    await witness.expectCallsAcrossRestart()
    await expectYes(user)
    const charged = await payments.payAll()
    expect(charged).toBeGreaterThan(8)
    await user.audit()
    await change(good)
    await witness.expectCallsAcrossRestart()
    const { nextSteps } = await expectBan(user, 'consistency/features-kept')
    expect(stepsText(nextSteps)).not.toContain('restatectl')
    const [record = '', plan = ''] =
      stepsText(nextSteps).match(/check audit --record|plan .* check:\S+/g) ?? []
    await user.run(record)
    const rolled = await user.run(`${plan} --downtime 2m`, '--run', restarts.command)
    expect(rolled.exitCode, unwrap(rolled)).toBe(0)
    await expectYes(user)
    await witness.expectCallsAcrossRestart()
    expect(await payments.payAll()).toBe(charged)
  },
)

it('keeps all state if the logs are swapped after an allowed restart', async () => {
  const { cluster, witness, ...user } = await startAudited({ nodes: 1 })
  await witness.expectCallsAcrossRestart()
  await assignLogs(cluster, 1, 0)
  await user.waitForCaches('partition_table')
  const { nextSteps } = await expectBan(user, 'consistency/metadata-not-edited')
  expect(stepsText(nextSteps)).not.toContain('restatectl')
  await assignLogs(cluster, 0, 1)
  await user.waitForCaches('partition_table')
  await expectYes(user)
  await witness.expectCallsAcrossRestart()
})

it('keeps all state after the partition table was replaced under the same version', async () => {
  const { cluster, witness, ...user } = await startAudited({ nodes: 1 }, { partitions: 2 })
  const good = (await cluster.getMetadata('partition_table')) ?? expect.unreachable()
  const text = await readMetadata(cluster, 'partition_table')
  const [first = '', second = ''] = text.match(/"key_range": \{.*?\}/gs) ?? []
  const reversed = text.replaceAll(/"key_range": \{.*?\}/gs, (range) => (range === first ? second : first))
  await writeFile(join(user.folder, 'table.json'), reversed)
  await cluster.deleteMetadata('partition_table')
  // Each write adds 1 to the version.
  for (let version = 0; version < good.version; version++)
    await operatorOf(() => cluster).ctl(
      ...['metadata', 'put', '--key', 'partition_table', '--version', String(version)],
      join(user.folder, 'table.json'),
    )
  const fresh = await createUser(cluster)
  await expectBan(fresh, 'consistency/same-version-same-body')

  await cluster.putMetadata('partition_table', good)
  await expectYes(fresh)
  await witness.expectCallsAcrossRestart()
})

it('names the ban that only the history shows in a partial check, and repairs the edit', async () => {
  // With fewer replicas, Restate would itself start new ones on the swapped logs while a node hangs.
  const { cluster, witness, ...user } = await startAudited({ nodes: 3 }, { partitionReplication: 3 })
  await assignLogs(cluster, 1, 0)
  await user.waitForCaches('partition_table')
  await expectBan(user, 'consistency/metadata-not-edited')

  const id = await operatorOf(() => cluster).idOf('n3')
  await cluster.node('n3').pause()
  // New leaders reconfigure their logs. A cache that lags behind that write would be a second reason for the ban.
  const ledByHung = `select partition_id from partitions where leader_gen_node_id like '${id}:%'`
  await expect.poll(() => cluster.sql(ledByHung), eventually).toEqual([])
  const partial = await user.run('check health --record --rpc-timeout 3s --settle 0 -o json')
  const hung = (JSON.parse(partial.stdout) as Report).findings.find(({ message }) => message === 'hung')
  expect(stepsText(hung?.actions ?? [])).toMatch(/Keep all nodes running.* consistency\/metadata-not-edited /)
  const answer = await user.run(`can-i restart ${id} --rpc-timeout 3s -o json`)
  expect(JSON.parse(answer.stdout)).toMatchObject({ consequences: ['check:consistency/metadata-not-edited'] })
  await cluster.node('n3').resume()

  await assignLogs(cluster, 0, 1)
  await user.waitForCaches('partition_table')
  await witness.expectCalls()
  await expectYes(user)
  await witness.expectCallsAcrossRestart()
})

it('starts a dead node only after the repair', async () => {
  const { cluster, witness, ...user } = await startAudited({ nodes: 3 })
  await loseNodes(cluster, 'n3')
  await witness.expectCalls()
  await assignLogs(cluster, 7)
  const listStarts = async () =>
    (await user.run('check -o json')).stdout.match(/Start restate-server|start the node/g)
  expect(await listStarts()).toBeNull()
  await assignLogs(cluster, 0)
  await expect.poll(listStarts, eventually).not.toBeNull()
  await cluster.node('n3').start()
  await witness.expectCallsAcrossRestart()
})

it('runs no script after a medium custom finding that forbids restarts, unless it is waived', async () => {
  const user = await startAudited({ nodes: 1 })
  await writeFile(join(user.folder, 'restate-preflight.config.yaml'), 'plugins: [./acme.ts]\n')
  await writeFile(
    join(user.folder, 'acme.ts'),
    `import { defineCheck, definePlugin, facts } from 'restate-preflight'
    export default definePlugin('acme', [defineCheck({
      id: 'acme/disks-mounted', should: 'the disks are mounted at boot', facts: { nodes: facts.nodesConfiguration },
      messages: { unmounted: { summary: 'A disk is not mounted at boot', keepNodesRunning: true } },
      run: ({ report }) => report('unmounted', {}),
    })])`,
  )
  await expectBan(user, 'acme/disks-mounted')
  expect((await user.run('gate pre-deploy')).exitCode).toBe(0)
  await user.run('waiver add --check acme/disks-mounted --for 1d --reason known')
  const waived = await user.run('gate maintenance')
  expect(waived.exitCode, unwrap(waived)).toBe(0)
})

it('removes a node that has stayed dead after a restore of all volumes', async () => {
  const { cluster, witness, ...user } = await startAudited({ nodes: 3 })
  const disks = cluster.nodes.map(({ dataDir }) => dataDir)
  const { counts } = witness.tally
  for (const node of cluster.nodes) await node.pause()
  for (const disk of disks) await execa('cp', ['-a', disk, `${disk}.backup`])
  for (const node of cluster.nodes) await node.resume()
  for (let round = 0; round < 6; round++) await cluster.patchMetadata('partition_table', '[]')
  await witness.expectCalls()
  await user.audit()
  for (const node of cluster.nodes) await node.kill()
  for (const disk of disks) await execa('sh', ['-c', 'rm -r "$0" && mv "$0.backup" "$0"', disk])
  await Promise.all(['n1', 'n2'].map((name) => cluster.node(name).start()))
  witness.tally.counts = counts
  await witness.expectCalls()

  const answer = await user.run('can-i remove n3 -o json')
  expect(JSON.parse(answer.stdout)).toMatchObject({ rule: 'node-still-used', comparedWith: { error: null } })
  expect((await user.audit()).findings.map(({ message }) => message)).toContain('went-back')
  await removeNodes(cluster, 'n3')
  await witness.expectCallsAcrossRestart()
})

it('finds a ban in PostgreSQL over a connection that cannot write, and creates no history there', async ({
  skip,
}) => {
  skip(whyNoPostgres() !== undefined, whyNoPostgres())
  const { cluster, run, waitForCaches } = await startAudited({ nodes: 1 })
  await using postgres = await startPostgres()
  const url = await postgres.createDatabase()
  const ask = (history: string) => run('can-i restart n1 --downtime 2m', '--history', history)
  expect(unwrap(await ask(url))).toMatch(/There is no history at .* --accept no-history/)
  expect(await postgres.query(url, "select 1 from pg_namespace where nspname = 'restate_preflight'")).toEqual(
    [],
  )

  await run('check audit --record', '--history', url)
  await assignLogs(cluster, 1, 0)
  await waitForCaches('partition_table')
  const readOnly = new URL(url)
  readOnly.searchParams.set('options', '-cdefault_transaction_read_only=on')
  const refusal = unwrap(await ask(readOnly.href))
  expect(refusal).toMatch(
    /No: .* Compared with the run of .* --accept check:consistency\/metadata-not-edited/,
  )
  expect(refusal).not.toContain(postgres.password)
})

it('gives no yes, and ends, if PostgreSQL accepts the connection and stays silent', async () => {
  const user = await startAudited({ nodes: 1 })
  await using server = createServer((socket) => socket.resume().on('error', () => undefined))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `postgres://ops:secret@127.0.0.1:${(server.address() as AddressInfo).port}/db?connect_timeout=600`
  const answer = await user.run(
    'can-i restart n1 --downtime 2m --connect-timeout 1s --rpc-timeout 3s',
    '--history',
    url,
  )
  expect(unwrap(answer)).toMatch(
    /Not compared with the history: postgres:\S+ did not answer within 4 s \(RP1242\)/,
  )
  expect(unwrap(answer)).not.toContain('secret')
  expect(answer.exitCode).toBe(3)
})

it('does not complete an upgrade whose last node has crashed on the new version', async ({ skip }) => {
  skip(lacksServer('1.7.2'))
  const { cluster, witness, run } = await startAudited({ nodes: 3, version: '1.7.2' })
  await using upgrades = await serveRestarts(cluster, { version: '1.7.12' })
  // The command for the last node ends when that node has been killed.
  const script = `${upgrades.command} && echo {name} >> upgraded && while [ $(wc -l < upgraded) = 3 ] && [ ! -e killed ]; do sleep 0.2; done`
  const { folder, run: runThere } = await createUser(cluster)
  const planning = runThere('plan upgrade --to 1.7.12 --wait 40s', '--run', script)
  await expect
    .poll(async () => (await readMetadata(cluster, 'nodes_config')).match(/"1\.7\.12"/g), {
      ...eventually,
      timeout: 150_000,
    })
    .toHaveLength(3)
  const { stdout: last } = await execa(
    'sh',
    ['-c', 'until [ $(wc -l < upgraded) = 3 ]; do sleep 0.2; done; tail -n 1 upgraded'],
    { cwd: folder, timeout: 60_000 },
  )
  await cluster.node(last).kill()
  await writeFile(join(folder, 'killed'), '')
  expect((await planning).exitCode).toBe(1)

  const again = await runThere('plan upgrade --to 1.7.12 --wait 5s', '--run', script)
  expect(unwrap(again)).toMatch(
    new RegExp(`Stopped: ${last} \\(N\\d\\) is unreachable: .* 2 nodes done, 1 left`),
  )
  expect(again.stderr).toMatch(new RegExp(`Waiting up to .* because ${last} .* refused`))
  const { findings } = JSON.parse((await run('check -o json')).stdout) as Report
  const [start] = findings.find(({ check }) => check === 'health/node-alive')?.actions ?? []
  expect(unwrap(again)).toContain(start?.text)
  expect(again.exitCode).toBe(1)
  await cluster.node(last).start()
  expect(unwrap(await runThere('plan upgrade --to 1.7.12', '--run', script))).toContain(
    'Complete: 3 nodes upgraded',
  )
  await witness.expectCalls()
  expect((await run('can-i restart n1 --wait 1m')).exitCode).toBe(0)
})

it('says that a log with three copies needs its dead node back, and calls continue with it', async () => {
  const { cluster, witness } = await startWithCounters({}, { logReplication: 3, partitionReplication: 3 })
  const { ctl, idOf } = operatorOf(() => cluster)
  // Only the sequencer knows which of the last records are committed, and it follows the leader.
  await ctl('partitions', 'leadership', 'pin', '--node', await idOf('n3'), '0-3')
  const findOthers = `select partition_id from partition_state where effective_mode = 'Leader' and plain_node_id <> '${await idOf('n3')}'`
  await expect.poll(() => cluster.sql(findOthers), eventually).toEqual([])
  await cluster.waitUntilServing()
  const stop = new AbortController()
  const call = async (key: number): Promise<void> => {
    const url = `${cluster.node('n1').ingressUrl}/Counter/busy-${key}/add`
    while (!stop.signal.aborted)
      await fetch(url, { method: 'POST', signal: stop.signal }).catch(() => undefined)
  }
  const calling = Promise.all(Array.from({ length: 16 }, (_, key) => call(key)))
  await witness.expectCalls()
  await loseNodes(cluster, 'n3')
  stop.abort()
  await calling
  await followAdvice({ actions: (await askToRemove(cluster, 'n3')).nextSteps })

  const step = (await askToRemove(cluster, 'n3')).nextSteps.find(({ command }) =>
    command?.includes('logs reconfigure'),
  )
  const path = `${dirname(restatectlBinary())}:${process.env['PATH']}`
  const { stdout, stderr } = await execa('sh', ['-c', step?.command ?? 'false'], {
    env: { PATH: path, CI: 'true' },
    reject: false,
    timeout: 180_000,
  })
  const [, error = ''] = /"(.*)"/.exec(step?.text ?? '') ?? []
  expect(error).not.toBe('')
  expect(`${stdout}${stderr}`).toContain(error)
  expect(step?.text).toContain('bring that node back')
  await cluster.node('n3').start()
  await witness.expectCallsAcrossRestart()
})
