// @module-tag quick
/** One pass through all commands on real servers. The long tests examine each of them in depth. */
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  createAuthority,
  defaultVersion,
  type Developer,
  developerAt,
  findFreePorts,
  type LocalCluster,
  selectedDriver,
  serverBinary,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { type Context, service, TerminalError } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { askDirectly, startGuard } from '../../src/guard-process.ts'
import { createGuardedPods } from '../../src/guarded-pods.ts'
import { noKubernetes, startKubernetes } from '../../src/kubernetes.ts'
import { apartFromPace, binary, fixture, preflight } from '../../src/preflight.ts'

const folder = await mkdtempDisposable(fixture('every-command-'))
afterAll(() => folder.remove())
const inFolder = { cwd: folder.path, env: { RESTATE_PREFLIGHT_HISTORY: join(folder.path, 'history.db') } }
const lines: string[] = []

/** Runs a command line, and compares its exit code and its output, in one line. */
const run = async (line: string, exitCode: number, text: RegExp): Promise<string> => {
  lines.push(line)
  const outcome = await preflight(line.split(' '), inFolder)
  const shown = `${outcome.stdout} ${outcome.stderr}`.replaceAll(/\s+/g, ' ')
  expect(outcome.exitCode, `${line}: ${shown}`).toBe(exitCode)
  expect(shown).toMatch(text)
  return shown
}

describe(`three nodes in ${selectedDriver()}`, () => {
  let cluster: LocalCluster
  let at: string
  let checked: string
  beforeAll(async () => {
    cluster = await startCluster({
      nodes: [0, 1, 2].map((ordinal) => ({ name: `restate-${ordinal}` })),
    })
    at = `-s ${cluster.addresses[0]}`
    checked = `${at} ${apartFromPace.join(' ')}`
  })
  afterAll(() => cluster.stop())

  it('pass once they are provisioned', async () => {
    const status = await run(`status ${at}`, 0, /not provisioned/)
    const list = await run(
      `metadata list ${at}`,
      3,
      /^\? There is no metadata yet: .* to be provisioned.* → /,
    )
    expect(status).toContain(list.split(' → ')[1])
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
    await run(`wait --for serving --timeout 2m ${at}`, 0, /serving/)
    await run(`check --record ${checked}`, 0, /^✓ .* 3 nodes/)
    await run(`gate ${checked} -- expr 4700 + 11`, 0, /4711/)
    await run(`capture ${at} -o before.json.gz`, 0, /before.json.gz/)
  })

  it('show their metadata', async () => {
    await run(`metadata list ${at}`, 0, /nodes_config .* partition_table/)
    await run(`metadata get nodes_config ${at}`, 0, /restate-2/)
    await run(`metadata versions ${at}`, 0, /restate-2/)
    await run(`metadata diff restate-1 ${at}`, 0, /no differences/)
  })

  it('may stop one at a time', async () => {
    await run(`can-i stop restate-2 --wait 2m ${at}`, 0, /Yes/)
    await run(`can-i stop restate-1 restate-2 ${at}`, 5, /No/)
    await run(`plan rolling-restart ${at}`, 0, /restate-0/)
    await run(`plan upgrade --to ${defaultVersion} ${at}`, 0, /Nothing to do/)
  })

  it('are served', async () => {
    const [port] = await findFreePorts(1)
    const line = `serve --listen 127.0.0.1:${port} --config serve.json ${apartFromPace.join(' ')}`
    const config = { clusters: { shop: { addresses: cluster.addresses } }, history: { file: 'serve.db' } }
    await writeFile(join(folder.path, 'serve.json'), JSON.stringify(config))
    lines.push(line)
    const serving = execa(binary(), line.split(' '), {
      cwd: folder.path,
      reject: false,
    })
    onTestFinished(async () => {
      serving.kill()
      await serving
    })
    await vi.waitFor(
      async () => expect((await fetch(`http://127.0.0.1:${port}/health/shop`)).status).toBe(200),
      eventually,
    )
  })

  it('are guarded', async ({ skip }) => {
    lines.push('guard')
    skip(noKubernetes !== undefined)
    await using kubernetes = await startKubernetes(folder.path)
    await createGuardedPods(kubernetes, 'shop', cluster.addresses)
    const authority = createAuthority()
    const { cert, key } = authority.issue({ name: 'guard', hosts: ['127.0.0.1'] })
    await writeFile(join(folder.path, 'tls.crt'), cert)
    await writeFile(join(folder.path, 'tls.key'), key)
    const [port = 0] = await findFreePorts(1)
    const args = ['-n', 'shop', '--cert-dir', folder.path]
    await using guard = await startGuard(port, args, await kubernetes.run('echo $KUBECONFIG'))
    const evict = (pod: string) => askDirectly(port, authority.cert, 'shop', pod)
    // A drain also asks until it may go on.
    await vi.waitFor(
      async () => expect(await evict('restate-2'), guard.log()).toContain('"allowed":true'),
      eventually,
    )
    expect(await evict('restate-1')).toMatch(/"allowed":false.*restate-2/)
  })

  it('fail after one is killed, which can be waived', async () => {
    await cluster.node('restate-2').kill()
    await run(`wait --for degraded --timeout 2m ${at}`, 0, /degraded/)
    await run(`check --record ${checked} -o pretty -o json=report.json`, 1, /restate-2/)
    await run(`can-i stop restate-1 ${at}`, 5, /No/)
    await run(`can-i restart restate-1 ${at}`, 5, /No/)
    await run(`can-i upgrade restate-1 --to 1.4.0 ${at}`, 5, /No/)
    await run(`diff before.json.gz @${cluster.addresses[0]}`, 0, /new: restate-2 \(N\d\) does not answer/)
    await run('waiver add health/node-alive --from report.json --for 1d --reason disk', 0, /node-alive/)
    const [id] = /node-alive-N\d/.exec(await run('waiver list --from report.json', 0, /disk/)) ?? []
    await run(`waiver remove ${id}`, 0, /removed/)
  })

  it('have both runs in their history', async () => {
    const [first, second] = (await run('history', 0, /restate-2/)).match(/(?<=[✓✗] )[\da-f]{8}\b/g) ?? []
    await run(`history show ${second}`, 0, /restate-2/)
    await run(`history diff ${first} ${second}`, 0, /new: restate-2 \(N\d\) does not answer/)
    await run('history diff 7d -o markdown', 0, /Grade:.* new: restate-2/)
    await run('history export', 0, /health\/node-alive/)
    await run('history copy history.db copy.db', 0, /2 runs/)
    await run('trend nodes-serving', 0, /\b2\b.*\b3\b|\b3\b.*\b2\b/)
    await run('trend', 0, /grade .* nodes-serving|nodes-serving .* grade/)
    await run('trend grade', 0, /now [C-F]/)
    await run('forecast', 0, /not enough/i)
  })
})

describe('a service on one node', () => {
  const resources = new AsyncDisposableStack()
  let cluster: LocalCluster
  let developer: Developer
  let at: string
  let first: string
  beforeAll(async () => {
    cluster = resources.use(await startCluster({ nodes: 1 }))
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: false })
    developer = developerAt(cluster.node('n1'))
    at = `--admin-url ${cluster.node('n1').adminUrl}`
  })
  afterAll(() => resources.disposeAsync())

  const add = async () => 'added'
  const holding = (step: string) => async (context: Context) => {
    await context.run(step, () => 1)
    await context.sleep({ hours: 1 })
  }
  const hold = holding('reserve')
  const cart = async (handlers: Record<string, (context: Context) => Promise<unknown>>) =>
    resources.use(
      await serveServices([service({ name: 'Cart', handlers, options: { inactivityTimeout: 0 } })], cluster),
    )
  /** The number of successes in 40 calls. */
  const callAdd = async () => {
    const results = await Promise.allSettled(Array.from({ length: 40 }, () => developer.call('Cart/add')))
    return results.filter(({ status }) => status === 'fulfilled').length
  }

  it('is verified while its calls succeed', async () => {
    first = await developer.register(await cart({ add, hold }))
    await vi.waitFor(() => developer.send('Cart/hold'), eventually)
    expect(await callAdd()).toBe(40)
    await run(`verify ${first} ${at}`, 0, /^✓ Cart/)
    await run(`check ${at}`, 0, /40 calls succeeded/)
  })

  it('is protected from changes that break its calls', async () => {
    const same = await cart({ add, hold })
    await run(`can-i register ${same.uri} ${at}`, 0, /Yes/)
    await run(`can-i register ${(await cart({ hold })).uri} ${at}`, 5, /removes Cart\/add/)
    await run(`can-i remove deployment ${first} ${at}`, 5, /No/)
    await run(`calls ${at}`, 0, /Cart\/hold/)
    await run(`replay ${same.uri} ${at}`, 0, /^✓/)
    await run(`replay ${(await cart({ add, hold: holding('charge') })).uri} ${at}`, 1, /reserve/)
  })

  it('lists the IDs of the calls of one handler, and no others', async () => {
    const id = await developer.send('Cart/add', { delay: '1h' })
    await run(`calls Cart/add --ids ${at}`, 0, new RegExp(`^${id} (?!.*inv_)`))
    await run(`calls Cart/hold --ids ${at}`, 0, new RegExp(`^(?!${id})inv_\\w+ (?!.*inv_)`))
  })

  it('fails its verification after a broken release', async () => {
    const broken = await developer.register(
      await cart({ hold, add: () => Promise.reject(new TerminalError('no price')) }),
    )
    await vi.waitFor(() => expect(developer.call('Cart/add')).rejects.toThrow('no price'), eventually)
    expect(await callAdd()).toBeLessThan(40)
    await run(`verify ${broken} ${at}`, 1, /no price/)
  })
})

it('the server shows that it ignores a setting', async () => {
  await writeFile(join(folder.path, 'restate.toml'), 'clustre-name = "shop"\n')
  await run(`can-i configure restate.toml --server ${serverBinary(defaultVersion)}`, 5, /cluster-name/)
})

it('only commands that read nothing from a cluster are left', async () => {
  const manifest = await readFile(fixture('node_modules/restate-preflight/oclif.manifest.json'), 'utf8')
  const names = Object.keys((JSON.parse(manifest) as { commands: object }).commands).map((id) =>
    id.replaceAll(':', ' '),
  )
  const left = names.filter((name) => !lines.some((line) => `${line} `.startsWith(`${name} `)))
  expect(new Set(left.map((name) => name.split(' ')[0]))).toEqual(
    new Set(['autocomplete', 'checks', 'config', 'explain', 'help', 'plugin', 'version']),
  )
})
