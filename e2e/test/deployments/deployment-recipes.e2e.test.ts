// @module-tag depth
/**
 * Runs the recipes of the deployment guide as they are printed, except for the port of the copy. Restate and the service run in containers.
 * `docker compose` and `kubectl` are shell functions, for which this test does the rollout.
 */
import { once } from 'node:events'
import { mkdtemp, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import {
  developerAt,
  findFreePorts,
  type LocalNode,
  restateBinary,
  startCluster,
  startServiceContainer,
  whyNoContainers,
} from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { describe, inject, it } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { binary, preflight } from '../../src/preflight.ts'

const reason = await whyNoContainers()
const guide = await readFile(join(repository, 'docs/how-to/gate-a-service-deployment.md'), 'utf8')
const script = join(repository, 'e2e/fixtures/cart-service.mjs')

/** The variables of the service. It answers with its version. */
type Release = Readonly<Record<'CODE' | 'VERSION', string> & { ANNOTATION?: string }>

/** What a platform does to run a release. */
type Rollout = (release: Release) => Promise<unknown>

const atNewAddresses =
  (node: LocalNode): Rollout =>
  (env) =>
    startServiceContainer(node, { script, host: `cart-${env.VERSION}`, env })

/** Two new replicas start before the old ones stop, so the old code answers for most of the rollout. */
const atFixedAddress = (node: LocalNode, REGISTER_AT = ''): Rollout => {
  let replicas = new AsyncDisposableStack()
  return async (release) => {
    const old = replicas
    replicas = new AsyncDisposableStack()
    for (let count = 0; count < 2; count++)
      replicas.use(
        await startServiceContainer(node, { script, host: 'cart', env: { ...release, REGISTER_AT } }),
      )
    await old.disposeAsync()
  }
}

/**
 * Imitates operator 2, some time after `kubectl` has returned. The same template gets the same address, which is registered without force.
 * A drained version loses its pods, but stays registered.
 */
const likeTheOperator = (node: LocalNode): Rollout => {
  const running = new Map<string, AsyncDisposable>()
  return async (env) => {
    const digits = String(crc32(JSON.stringify(env))).padStart(10, '0')
    const host = `cart-${digits.replaceAll(/\d/g, (digit) => '456789bcdf'.charAt(Number(digit)))}.shop.svc.cluster.local`
    if (!running.has(host)) {
      const [pods] = await Promise.all([startServiceContainer(node, { script, host, env }), delay(5_000)])
      for (const [name, drained] of [...running].slice(0, -1)) {
        running.delete(name)
        await drained[Symbol.asyncDispose]()
      }
      running.set(host, pods)
    }
    await developerAt(node).register({ uri: `http://${host}:9080/` })
  }
}

const ways = [
  {
    title: 'A new address for each version',
    platform: atNewAddresses,
    first: 'http://cart-v1:9080',
    advice: 'No call is still failing because of the release',
  },
  {
    title: 'A fixed address',
    platform: atFixedAddress,
    first: 'http://cart:9080',
    advice: 'deploy it at http://cart:9080',
  },
  {
    title: 'A service that registers itself',
    platform: (node: LocalNode) => atFixedAddress(node, node.adminUrl),
    advice: 'deploy it at http://cart:9080',
  },
  { title: 'A RestateDeployment', platform: likeTheOperator, advice: 'revert the RestateDeployment cart' },
]

/** Its pauses grow on a busy machine, because a fixed address needs moments without an open call. */
const keepCalling = (call: (number: number) => Promise<unknown>) => {
  const answers: unknown[] = []
  const stopping = new AbortController()
  const repeat = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      const beganMs = performance.now()
      answers.push(await call(answers.length))
      await delay(Math.min(150 + performance.now() - beganMs, 1_000))
    }
  }
  const ended = repeat()
  return {
    answers,
    [Symbol.asyncDispose]: () => {
      stopping.abort()
      return ended
    },
  }
}

const runRecipe = async (title: string, node: LocalNode, rollOut: Rollout, release: Release) => {
  const [, recipe = 'false'] = new RegExp(`### ${title}\n.*?\`{3}sh\n(.*?)\`{3}`, 's').exec(guide) ?? []
  const PORT = String((await findFreePorts(1))[0])
  const copy = execa(process.execPath, [script], {
    env: { ...release, PORT, HOST: '127.0.0.1' },
    reject: false,
  })
  using stack = new DisposableStack()
  stack.defer(() => void copy.kill('SIGKILL'))
  await once(copy.stdout, 'data')
  const standIns = 'docker() { echo ROLLOUT; read -r done; }; kubectl() { echo ROLLOUT; }'
  const shell = execa('sh', ['-c', `${standIns}\n${recipe.replaceAll('9081', PORT)}`], {
    cwd: await mkdtemp(join(inject('installation'), 'recipe-')),
    all: true,
    reject: false,
    extendEnv: false,
    env: {
      PATH: `${dirname(binary())}:${dirname(restateBinary())}:${process.env['PATH']}`,
      HOME: inject('installation'),
      RESTATE_ADMIN_URL: node.adminUrl,
      VERSION: release.VERSION,
    },
  })
  stack.defer(() => void shell.kill())
  for await (const line of shell)
    if (line === 'ROLLOUT') await rollOut(release).then(() => shell.stdin.end('\n'))
  const { exitCode, all } = await shell
  return { exitCode, text: all.replaceAll(/\s+/g, ' ') }
}

// Skipped only if no container engine is running, which the title shows, and never with CI=true.
describe.skipIf(reason !== undefined)(
  `the recipe for${reason === undefined ? '' : ` (SKIPPED: ${reason})`}`,
  () => {
    it.concurrent.for(ways)(
      '$title passes a good release, refuses a breaking one, and catches a bug',
      async ({ title, platform, first, advice }, { expect }) => {
        await using cluster = await startCluster({ driver: 'containers', nodes: 1 })
        await cluster.provision({ partitions: 1 })
        await cluster.waitUntilServing({ settled: false })
        const node = cluster.node('n1')
        const [developer, rollOut] = [developerAt(node), platform(node)]
        await rollOut({ CODE: 'good', VERSION: 'v1' })
        if (first !== undefined) await developer.register({ uri: first })
        const call = (number: number) => developer.call('Cart/add', number).catch(() => 'error')
        await until('the service answers', async () => (await call(1)) === 'v1')

        await using caller = keepCalling(call)
        const { answers } = caller
        await until('the service has a past', () => answers.length >= 40)
        const release = (CODE: string, VERSION: string) => runRecipe(title, node, rollOut, { CODE, VERSION })

        const good = await release('good', 'v2')
        expect(good.exitCode, good.text).toBe(0)
        expect(good.text).not.toContain('may not have been seen')
        expect(answers.filter((answer) => answer === 'v2').length).toBeGreaterThanOrEqual(20)

        const breaking = await release('breaking', 'v3')
        expect(breaking.exitCode, breaking.text).toBe(5)
        expect(breaking.text).toContain('Cart/add')
        expect(new Set([...answers, await call(1)])).toEqual(new Set(['v1', 'v2']))

        const buggy = await release('buggy', 'v4')
        expect(buggy.exitCode, buggy.text).toBe(1)
        expect(answers).toContain('error')
        expect(buggy.text).toContain('the price list is missing')
        expect(buggy.text).toContain(advice)
        if (platform === atNewAddresses) expect(await call(1)).toBe('v2')
        if (platform !== likeTheOperator) return

        await rollOut({ CODE: 'good', VERSION: 'v2' })
        expect(await call(1), 'a plain revert has no effect').not.toBe('v2')
        let checked = ''
        await until('check fails', async () => {
          const { stdout, exitCode } = await preflight(['check', '--admin-url', node.adminUrl])
          checked = stdout.replaceAll(/\s+/g, ' ')
          return exitCode === 1
        })
        expect(checked).toContain(`${advice}, and change an annotation of its pods`)
        await rollOut({ CODE: 'good', VERSION: 'v2', ANNOTATION: 'rollback' })
        await until('the previous code answers', async () => (await call(1)) === 'v2')
      },
    )
  },
)
