/**
 * Follows the steps for Compose in docs/how-to/run-several-workers.md, with a real cluster in a further container. The images are made from
 * the PostgreSQL, the Node.js and the build of this machine. Needs Docker with Compose, and the ports 9122 and 9123.
 *
 *   npm run proof -- compose
 */
import { chmod, copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseEnv } from 'node:util'
import { execa } from 'execa'
import { makeImages } from './compose/images.ts'

const inDocs = (path: string) => new URL(`../../docs/${path}`, import.meta.url)

if ((await execa('docker', ['compose', 'version'], { reject: false, timeout: 30_000 })).failed)
  throw new Error('`docker compose` does not work. Run tools/docker-engine.sh and tools/programs.sh.')

await using stack = new AsyncDisposableStack()
const scratch = await mkdtemp(join(tmpdir(), 'compose-proof-'))
stack.defer(() => rm(scratch, { recursive: true }))
const images = stack.use(await makeImages(scratch))

const cwd = join(scratch, `proof-${process.pid}`)
await mkdir(cwd)
await chmod(cwd, 0o755)
await copyFile(inDocs('examples/recipes/compose.yaml'), join(cwd, 'compose.yaml'))
const configure = (...names: readonly string[]) =>
  writeFile(
    join(cwd, 'restate-preflight.config.yaml'),
    JSON.stringify({
      clusters: Object.fromEntries(names.map((name) => [name, { addresses: ['http://restate:5122'] }])),
      serve: { interval: '5s' },
    }),
  )
await configure('shop')
const restate = {
  image: images.restate,
  environment: {
    DO_NOT_TRACK: '1',
    RESTATE_DISABLE_TELEMETRY: 'true',
    RESTATE_ADVERTISED_ADDRESS: 'http://restate:5122',
    RESTATE_DEFAULT_NUM_PARTITIONS: '2',
    RESTATE_NODE_NAME: 'n1',
    RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '256MB',
  },
  tmpfs: ['/tmp'],
}
const services = {
  restate,
  postgres: { image: images.postgres },
  'worker-1': { image: images.worker },
  'worker-2': { image: images.worker },
}
await writeFile(join(cwd, 'compose.override.yaml'), JSON.stringify({ services }))

const compose = (...args: readonly string[]) =>
  execa('docker', ['compose', ...args], { cwd, timeout: 300_000 })
stack.defer(async () => void (await compose('down', '--volumes', '--timeout', '1')))
const page = await readFile(inDocs('how-to/run-several-workers.md'), 'utf8')
const [, steps = 'false'] = /## Try it with Compose[^]*?```sh\n([^]*?)```/.exec(page) ?? []
await execa('sh', ['-ec', steps], { cwd, timeout: 300_000 })
const { RESTATE_PREFLIGHT_TOKEN: token } = parseEnv(await readFile(join(cwd, '.env'), 'utf8'))

const get = (port: number, path: string, password = token) =>
  fetch(`http://127.0.0.1:${port}${path}`, {
    headers: { authorization: `Basic ${btoa(`anyone:${password}`)}` },
    signal: AbortSignal.timeout(10_000),
  })

const prove = async (claim: string, holds: () => Promise<boolean>): Promise<void> => {
  const deadline = Date.now() + 120_000
  while (!(await holds().catch(() => false))) {
    if (Date.now() > deadline)
      throw new Error(`Not true: ${claim}\n${(await compose('logs', '--tail', '30')).stdout}`)
    await delay(1_000)
  }
  console.log(`✓ ${claim}`)
}

const bothAnswer =
  (path: string, status: number, password = token) =>
  async () =>
    (await Promise.all([9122, 9123].map((port) => get(port, path, password)))).every(
      (response) => response.status === status,
    )

const firstRunAt = async (port: number): Promise<string> =>
  ((await (await get(port, '/api/clusters/shop/timeline')).json()) as { readonly from: string }).from

await prove('both workers show that the cluster works', bothAnswer('/health/shop', 200))
await prove('both refuse a wrong token', bothAnswer('/', 401, 'wrong'))
await configure('shop', 'mail')
await prove('both load a changed configuration', bothAnswer('/health/mail', 200))

const since = await firstRunAt(9122)
await compose('rm', '--stop', '--force', 'postgres')
await prove('both report that PostgreSQL is gone', bothAnswer('/readyz', 503))
await compose('up', '--detach')
await prove('both recover with a new container of PostgreSQL', bothAnswer('/readyz', 200))
await prove('the history is kept', async () => (await firstRunAt(9123)) === since)

await compose('kill', 'worker-1', 'restate')
await prove('the remaining worker finds that the cluster is down', async () => {
  const { verdict } = (await (await get(9123, '/api/clusters/shop')).json()) as { readonly verdict: string }
  return verdict === 'inconclusive'
})
