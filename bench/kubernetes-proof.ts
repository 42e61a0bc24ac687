/**
 * Follows "Restart or upgrade a cluster" on a real Kubernetes, with the commands as the page has them. Needs root.
 *
 *   npm run proof:kubernetes
 */
import assert from 'node:assert/strict'
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import {
  enterOwnNamespaces,
  installRestate,
  restateImage,
  startKubernetes,
  whyNoKubernetes,
} from '@restate-preflight/local-cluster/kubernetes'
import { execa } from 'execa'

const obstacle = whyNoKubernetes()
if (obstacle !== undefined) throw new Error(`Kubernetes cannot run here: ${obstacle}`)
await enterOwnNamespaces()

const root = join(import.meta.dirname, '..')
const blocksOf = async (page: string, language: string): Promise<readonly string[]> => {
  const text = await readFile(join(root, 'docs/how-to', page), 'utf8')
  const blocks = text.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 'gs'))
  return Array.from(blocks, ([, block = '']) => block)
}
const [config = ''] = await blocksOf('check-through-a-port-forward.md', 'yaml')
const commands = await blocksOf('restart-or-upgrade-a-cluster.md', 'sh')
const [forward = '', restart = '', hold = '', roll = ''] = commands.filter((block) =>
  block.includes('kubectl'),
)

await using kubernetes = await startKubernetes()
const { folder } = kubernetes
await installRestate(kubernetes, { version: '1.7.12' })
const newer = restateImage('1.8.1')
await kubernetes.addImage(newer)
await mkdir(join(folder, 'bin'))
await symlink(join(root, 'packages/cli/bin/restate-preflight.js'), join(folder, 'bin/restate-preflight'))
await writeFile(join(folder, 'restate-preflight.config.yaml'), config)

const env = { ...kubernetes.env, PATH: `${folder}/bin:${process.env['PATH']}` }
const shell = execa({ cwd: folder, env, shell: 'bash', timeout: 900_000 })
const run = (command: string) => shell(command, { stdio: 'inherit' })
const kubectl = (...args: readonly string[]): Promise<string> => kubernetes.kubectl('-n', 'restate', ...args)
const ofPods = async (field: string): Promise<readonly string[]> =>
  (await kubectl('get', 'pods', '-o', `jsonpath={.items[*].${field}}`)).split(' ')

const assertNoPodRestarts = async (...change: readonly string[]): Promise<void> => {
  const before = await ofPods('metadata.uid')
  await kubectl(...change)
  await delay(10_000)
  assert.deepEqual(await ofPods('metadata.uid'), before, `kubectl ${change.join(' ')} restarted a pod`)
  assert.deepEqual(await ofPods('metadata.deletionTimestamp'), [''])
}

await shell(forward, { stdio: 'ignore' })
await run('restate-preflight wait --for serving --cluster shop --timeout 3m')

console.log('Upgrade')
await run(hold)
await assertNoPodRestarts('set', 'image', 'statefulset/restate', `restate=${newer.name}`)
await run(roll)
assert.deepEqual(await ofPods('spec.containers[0].image'), Array(3).fill(newer.name))

console.log('Restart')
const upgraded = await ofPods('metadata.uid')
await run(restart)
assert.deepEqual(await ofPods('status.containerStatuses[0].ready'), Array(3).fill('true'))
assert.ok(new Set(await ofPods('metadata.uid')).isDisjointFrom(new Set(upgraded)), 'a pod was not restarted')

console.log('Next change')
await assertNoPodRestarts('set', 'env', 'statefulset/restate', 'CHANGED=yes')
await run('restate-preflight check --cluster shop')
console.log('The documented commands upgraded and restarted all pods, and no change restarted one by itself.')
