// @module-tag depth
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { findFreePorts, restateBinary, startCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { binary, fixture } from '../../src/preflight.ts'
import { pageFile } from '../../src/tutorial.ts'

/** The first words of an answer, without its numbers. */
const openingOf = (output: string): string => output.split(/\s+/, 8).join(' ').replaceAll(/\d+/g, 'N')

it('first-look.md shows the answers for a real node and its service', async () => {
  await using resources = new AsyncDisposableStack()
  const cluster = resources.use(await startCluster({ driver: 'processes', nodes: 1 }))
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  const ports = await findFreePorts(3)
  const page = (await readFile(pageFile('tutorial/first-look.md'), 'utf8'))
    .replaceAll(/\b908([123])\b/g, (_, version: string) => String(ports[Number(version) - 1]))
    .replaceAll('localhost:8080', node.ingressUrl)
    .replaceAll('localcluster', cluster.name)
    .replaceAll('node_modules/.bin', dirname(restateBinary()))
    .replaceAll('npx restate ', `'${restateBinary()}' `)
  // The first block installs and starts the server.
  const [, code = '', ...steps] = Array.from(page.matchAll(/```\w+\n(.*?)```/gs), ([, block = '']) => block)

  const service = execa(process.execPath, ['--input-type=module', '--eval', code], { reject: false })
  resources.defer(async () => {
    service.kill()
    await service
  })
  await expect
    .poll(() => execa`curl --http2-prior-knowledge localhost:${String(ports[2])}/health`, eventually)
    .toBeDefined()

  const env = {
    PATH: `${dirname(binary())}:${process.env['PATH'] ?? ''}`,
    RESTATE_ADMIN_URL: node.adminUrl,
    RESTATE_PREFLIGHT_ADDRESS: node.address,
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
  }
  const answers: string[] = []
  const shown: string[] = []
  for (const step of steps) {
    const [, command = step, output] = /^\$ (.*?)\n(.*)/s.exec(step) ?? []
    const { stdout } = await execa('bash', ['-ec', command], {
      env,
      cwd: fixture(''),
      stdin: 'ignore',
      reject: output === undefined,
    })
    if (output === undefined) continue
    answers.push(openingOf(stdout))
    shown.push(openingOf(output))
  }
  expect(answers).toHaveLength(5)
  expect(answers).toEqual(shown)
})
