import { existsSync, renameSync } from 'node:fs'
import { dirname } from 'node:path'
import { serverBinary } from '@restate-preflight/local-cluster'
import { describe, expect, it } from 'vitest'
import { preflight } from '../../src/preflight.ts'
import { release } from './release.ts'

const env = { ALERTS_TOKEN: 'any', PATH: `${dirname(serverBinary('1.8.1'))}:${process.env['PATH']}` }

const roles = ['metadata-server', 'RESTATE_ROLES=["http-ingress","admin","worker","log-server"]'] as const

/** Wrong answers of earlier releases: what the refusal names now, and the setting with which the earlier result still holds. */
const corrected = new Map<string, readonly [named: string, setting: string]>([
  // These files combine etcd with the default roles, and `configure-start` shows that such a server exits.
  ['can-i configure compose.yaml --from snapshot-healthy.json', roles],
  ['can-i configure restate.service', roles],
  // Without metadata addresses, two of the three replicas never join.
  [
    'can-i configure statefulset.yaml -e manual.env',
    ['metadata-client.addresses', 'RESTATE_METADATA_CLIENT__ADDRESSES=["http://restate:5122"]'],
  ],
])

describe.each([
  ['44f0dd9b', 21, '--config own.yaml --from snapshot-handler-fails.json'],
  ['d66bca4f', 24, '--config own.yaml --from snapshot-half-fails.json'],
  ['8040610f', 22, '--config plugin.yaml --from snapshot-failing.json'],
  ['18532c08', 12, '--config plugin.yaml --from snapshot-healthy.json'],
  ['1407f362', 11, '--fail-on medium --config own.yaml --from snapshot-healthy.json'],
  ['fc05c720', 13, '--fail-on medium --config own.yaml --from snapshot-failing.json'],
  ['b2f958f7', 13, '--fail-on low --from snapshot-edited.json'],
  ['330158f0', 15, '--fail-on low --from snapshot-waived.json'],
  ['be87491d', 15, '--fail-on low --from snapshot-unreported.json'],
])('the command lines of %s', (commit, count, failing) => {
  const files = release(commit)
  // Under their own names, each run would find them. The lines of these releases rely on that.
  if (!['b2f958f7', '330158f0', 'be87491d'].includes(commit)) {
    renameSync(files.path('restate-preflight.config.yaml'), files.path('own.yaml'))
    if (existsSync(files.path('waivers.yaml')))
      renameSync(files.path('waivers.yaml'), files.path('accepted.yaml'))
  }
  const run = (line: string) =>
    preflight(line.split(' '), {
      cwd: files.path('.'),
      env,
      ...(commit === '8040610f' && line.endsWith(' -') && { input: files.text('statefulset.yaml') }),
    })

  const table = [...files.text('README.md').matchAll(/^\| `(.+)` \| (\d) \| (.+) \|$/gm)].filter(
    ([, line = '']) => /^[a-z-]+ /.test(line),
  )

  it('are all found', () => {
    expect(table).toHaveLength(count)
  })

  it.for(table.map((row) => row.slice(1)))('%s exits with %s', async ([line = '', code, shown = '']) => {
    const [named, setting = ''] = corrected.get(line) ?? []
    if (named !== undefined) {
      expect(await run(line)).toMatchObject({ exitCode: 5, stdout: expect.stringContaining(named) })
      files.write('corrected.env', setting)
      line += ' -e corrected.env'
    }
    const { exitCode, stdout, stderr } = await run(line)
    expect(`${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')).toContain(shown)
    expect(exitCode).toBe(Number(code))
  })

  it('keep the finding of a custom check that a saved snapshot cannot show again', async () => {
    expect(await run(`check acme ${failing}`)).toMatchObject({ exitCode: 1 })
  })
})
