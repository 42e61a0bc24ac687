/** `gate` only uses a saved file of the cluster that the job names. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { formatNames } from '@restate-preflight/reporters/formats'
import { beforeEach, expect, it, vi } from 'vitest'
import { configFile, deploy, enterWorkspace, readReport, run, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)

/** Replaces `production.node`, `staging.admin` and so on by the addresses of two clusters. */
const startClusters = async (): Promise<(text: string) => string> => {
  const clusters = { production: await startCluster(), staging: await startCluster({ nodes: 1 }) }
  writeJson(configFile, {
    clusters: {
      production: { addresses: clusters.production.addresses },
      staging: { addresses: clusters.staging.addresses },
      unset: { addresses: ['${UNSET_ADDRESS}'] },
      app: { adminUrl: '${APP_URL}' },
    },
    defaultCluster: 'production',
  })
  return (text) =>
    text.replaceAll(/(production|staging)\.(\w+)/g, (_, name: keyof typeof clusters, part: string) => {
      const { addresses, adminUrl } = clusters[name]
      return (part === 'admin' ? adminUrl : addresses.at(part === 'node' ? 0 : -1)) ?? ''
    })
}

/** `NAME=VALUE` sets a variable until the next call. Returns the other words. */
const setVariables = (line: string): string => {
  for (const name of Object.keys(process.env))
    if (/^(?:RESTATE_PREFLIGHT_(?:ADDRESS|CLUSTER|ADMIN_URL|NAMESPACE)|APP_URL|UNSET_ADDRESS)$/.test(name))
      vi.stubEnv(name, undefined)
  return line.replaceAll(/([A-Z_]+)=(\S+)/g, (_, name: string, value: string) => {
    vi.stubEnv(name, value)
    return ''
  })
}

it.for([
  ['--cluster staging', '--cluster production', false],
  ['--cluster staging', 'RESTATE_PREFLIGHT_CLUSTER=production', false],
  ['--cluster staging', 'RESTATE_PREFLIGHT_ADDRESS=production.node', false],
  ['--cluster staging', '--admin-url production.admin', false],
  ['--cluster staging', 'RESTATE_PREFLIGHT_NAMESPACE=production', false],
  ['--cluster staging', '--cluster staging -s production.node', false],
  ['--cluster staging', '--cluster unset', false],
  ['-s staging.node', '--cluster production', false],
  ['-s staging.node', '-s production.node', false],
  ['--admin-url staging.admin', 'RESTATE_PREFLIGHT_ADMIN_URL=production.admin', false],
  ['--admin-url staging.admin', '--config empty.json RESTATE_ADMIN_URL=production.admin', false],
  ['--admin-url staging.admin', '--config empty.json RESTATE_HOST=production.example.com', false],
  ['--cluster app APP_URL=staging.admin', '--cluster app APP_URL=production.admin', false],
  ['--cluster staging', '', true],
  ['--cluster production', '', true],
  ['--cluster staging', '--cluster staging', true],
  ['--cluster staging', '-s staging.node', true],
  ['-s staging.node', 'RESTATE_PREFLIGHT_CLUSTER=staging', true],
  ['-s production.node', '-s production.last', true],
  ['-s production.node', '-s production.node RESTATE_PREFLIGHT_ADMIN_URL=https://restate.example.com', true],
  ['-s staging.node', '--admin-url staging.admin/', true],
  ['--admin-url staging.admin', '--config empty.json RESTATE_ADMIN_URL=staging.admin', true],
  ['--cluster unset UNSET_ADDRESS=staging.node', '--cluster unset', true],
] as const)('a report of %j is used by a job with %j: %s', async ([first, second, isUsed]) => {
  const expand = await startClusters()
  writeJson('empty.json', {})
  await run(`check pre-deploy ${setVariables(expand(first))} -o json=report.json`)
  expect(await deploy(`pre-deploy --report report.json ${setVariables(expand(second))}`)).toMatchObject(
    isUsed
      ? { exitCode: 0, ran: ['command'] }
      : { exitCode: 2, ran: [], stderr: expect.stringContaining('RP1019') },
  )
})

it.for([
  ['RESTATE_ADMIN_URL=https://production.example.com/', 2],
  ['RESTATE_ENVIRONMENT=production', 2],
  ['RESTATE_ADMIN_URL=https://production.example.com --cluster staging', 0],
  ['RESTATE_ADMIN_URL=https://staging.example.com', 0],
  ['RESTATE_ENVIRONMENT=unknown', 0],
] as const)(
  "with configured clusters, a report of staging ends a job that points Restate's CLI with %s with %i",
  async ([args, exitCode]) => {
    const { addresses } = await startCluster({ nodes: 1 })
    const adminUrl = 'https://production.example.com'
    writeJson(configFile, { clusters: { staging: { addresses }, production: { adminUrl } } })
    writeFileSync('config.toml', `[production]\nadmin_base_url = "${adminUrl}"`)
    await run('check pre-deploy --cluster staging -o json=report.json')
    expect(await deploy(`pre-deploy --report report.json ${setVariables(args)}`)).toMatchObject({ exitCode })
  },
)

it.for([
  ['-n shop', 0],
  ['-n shop --kube-context staging', 0],
  ['-n shop --kube-context production', 2],
  ['-n mail', 2],
] as const)('a report of the namespace shop in staging ends a job with %s with %i', async ([args, code]) => {
  const report = await readReport(`check -s ${(await startCluster({ nodes: 1 })).addresses[0]}`)
  const kubernetes = { context: 'staging', namespace: 'shop', statefulSet: 'restate' }
  writeJson('report.json', { ...report, run: { ...report.run, kubernetes } })
  expect(await deploy(`--report report.json ${args}`)).toMatchObject({ exitCode: code })
})

it.for([
  ['', 0],
  ['--cluster staging', 0],
  ['--cluster production', 2],
  ['RESTATE_PREFLIGHT_ADDRESS=production.node', 2],
] as const)('a snapshot of staging ends a job with %j with %i', async ([args, exitCode]) => {
  const expand = await startClusters()
  await run('check --cluster staging --save-snapshot staging.json')
  expect(await deploy(`--from staging.json ${setVariables(expand(args))}`)).toMatchObject({ exitCode })
})

it('shows an old report in every format, without passing it', async () => {
  const fresh = await readReport('check --from node-killed.json --fail-on never')
  writeJson('report.json', fresh)
  const outputs = formatNames.map((format) => `-o ${format}=out.${format}`).join(' ')
  expect(await run(`gate --report report.json --fail-on never ${outputs}`)).toMatchObject({ exitCode: 3 })
  expect(formatNames.filter((format) => !existsSync(`out.${format}`))).toEqual([])
  const { findings, checks, cluster, grade } = fresh
  expect(JSON.parse(readFileSync('out.json', 'utf8'))).toMatchObject({ findings, checks, cluster, grade })
  for (const format of ['pretty', 'markdown', 'html', 'junit', 'sarif'])
    expect(readFileSync(`out.${format}`, 'utf8'), format).toContain('does not answer')
})
