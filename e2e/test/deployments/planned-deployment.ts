/**
 * A program that prints as JSON what a custom rule reads of each deployment, before and after Restate's CLI registers it. It runs in a network
 * of its own, like `cloud-flags.ts`. The arguments are the command and a folder.
 */
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { restateBinary, serveEndpoint, startCluster } from '@restate-preflight/local-cluster'
import { enterOwnNetwork, listen } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { serveCart, serviceAccount, startStandIns } from './cloud-stand-ins.ts'

const [command = '', folder = ''] = process.argv.slice(2)
enterOwnNetwork()

await using cluster = await startCluster({ driver: 'processes', nodes: 1, env: await startStandIns(folder) })
await cluster.provision({ partitions: 1 })
await cluster.waitUntilServing({ settled: false })
const { adminUrl } = cluster.node('n1')
await using endpoint = await serveEndpoint(serveCart)
const http1 = await listen(createServer(serveCart).unref())

const config = join(folder, 'planned.json')
await writeFile(config, JSON.stringify({ plugins: ['./planned.mjs'] }))
await writeFile(
  join(folder, 'planned.mjs'),
  `import { defineCheck, definePlugin, facts } from 'restate-preflight'
  export default definePlugin('own', [defineCheck({
    id: 'own/reads', should: 'it holds', settleMs: 0, facts: { deployments: facts.deployments },
    run: ({ facts: { deployments }, report }) => deployments.length > 0 && report('read ' + JSON.stringify(deployments) + ' in all'),
  })])`,
)

/** The deployments in the finding of the rule, and all that was printed. */
const readByRule = async (args: readonly string[], env = {}): Promise<{ read: unknown; printed: string }> => {
  const cloudUrl = `http://201k0.env.eu.restate.cloud:${new URL(adminUrl).port}`
  const words = [...args, '--admin-url', cloudUrl, '--config', config, '-o', 'json']
  const { stdout, stderr } = await execa(command, words, { reject: false, env: { NO_PROXY: '*', ...env } })
  const [, text] = /read (\[.*?\]) in all/.exec(stdout) ?? []
  const read: unknown = text === undefined ? stdout + stderr : JSON.parse(JSON.parse(`"${text}"`) as string)
  return { read, printed: stdout + stderr }
}

const elsewhere = { GITHUB_SHA: '', GITHUB_REPOSITORY: '', GITHUB_RUN_ID: '' }
const onGitHub = {
  GITHUB_SHA: '8f3b1c9e5a7d2046b8e1f0c3d5a79b24c6e8f013',
  GITHUB_REPOSITORY: 'acme/shop',
  GITHUB_RUN_ID: '16583920471',
}

const compare = async (line: string, registered = line, env = elsewhere): Promise<unknown> => {
  const planned = await readByRule(['can-i', 'register', ...line.split(' ')], env)
  await execa(restateBinary(), ['-y', 'deployments', 'register', ...registered.split(' ')], {
    extendEnv: false,
    env: { RESTATE_ADMIN_URL: adminUrl, RESTATE_CLI_CONFIG_HOME: folder, ...env },
  })
  const actual = await readByRule(['check', 'own/reads'])
  return { line, planned: planned.read, actual: actual.read, printed: planned.printed }
}

const { uri } = endpoint
const lambda = 'arn:aws:lambda:eu-west-1:000000000000:function:cart'
console.log(
  JSON.stringify([
    await compare(uri),
    await compare(`${uri}/metadata --metadata release=3 --metadata b=x=y --metadata db=https://u:s3cr3t@db`),
    await compare(`${uri}/github`, undefined, onGitHub),
    await compare(`${uri}/own-commit --metadata git.commit.sha=own`, undefined, onGitHub),
    await compare(`${uri}/headers --extra-header X-Team=s3cr3t --extra-header authorization=s3cr3t`),
    await compare(`${uri}/query?key=s3cr3t --breaking`),
    await compare(`user:s3cr3t@${http1} --use-http1.1`),
    await compare(`${uri}/token --gcp-id-token`),
    await compare(`${uri}/audience --gcp-audience cart`),
    await compare(`${uri}/account --gcp-impersonate-service-account ${serviceAccount}`),
    await compare(`${lambda}:1`),
    await compare(`${lambda}:2 --assume-role-arn arn:aws:iam::000000000000:role/restate`),
    // The CLI only takes this flag after a login to Restate Cloud.
    await compare(
      'http://cart:9080 --tunnel-name prod',
      'https://tunnel.eu.restate.cloud:9080/201k0/prod/http/cart/9080/',
    ),
    await compare(`${uri}/headers --force --metadata release=4`),
  ]),
)
