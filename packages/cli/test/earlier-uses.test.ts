import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { resolveSettings, type SettingFlags } from '@restate-preflight/config'
import type { Config } from '@restate-preflight/core'
import { describe, expect, it, vi } from 'vitest'
import { addedAfter } from '../src/stored/added-checks.ts'
import { expectedIn, parseAnyReport } from '../src/stored/files.ts'
import { prepare, prepareForRestart, wantedOf } from '../src/plugins/prepare.ts'
import { withNodes, chooseTarget } from '../src/connect/with-nodes.ts'

interface Use {
  readonly profile?: string
  readonly flags?: SettingFlags
  readonly env?: Readonly<Record<string, string>>
  readonly file?: Config
}

const prepared = async ({ profile, flags = {}, env = {}, file = {} }: Use, how = prepare) => {
  const config = { config: file, file: null, directory: '/etc/acme', origin: 'none', source: null } as const
  const settings = resolveSettings({ flags, env, config, profile })
  return { settings, ...(await how(config, settings)) }
}

const frozen = (path: string): Buffer =>
  readFileSync(new URL(`../../../e2e/fixtures/releases/${path}`, import.meta.url))

const id = 'services/deployments-answer'

describe('a check that the profile lists under advisory', () => {
  const own = (profile: object): Use => ({
    profile: 'own',
    file: { profiles: { own: { extends: 'pre-deploy', ...profile } } },
  })
  const checks = { [id]: { required: true } }
  const plannedFor = async (use: Use, how = prepare) =>
    (await prepared(use, how)).plan.planned.find(({ check }) => check.id === id)

  it.each<[string, Use]>([
    ['--select has its ID', { profile: 'pre-deploy', flags: { select: [id] } }],
    [
      'a variable selects its plugin',
      { profile: 'maintenance', env: { RESTATE_PREFLIGHT_SELECT: 'services' } },
    ],
    ['--select overrides an own list', { ...own({ advisory: [id] }), flags: { select: ['services/*'] } }],
    ['a profile inherits the list and selects it', own({ select: ['health', 'tag:services'] })],
    ['a profile inherits the list and requires it', own({ policy: { requiredChecks: [id] } })],
    ['the list is built in, and it is required', { profile: 'pre-deploy', file: { checks } }],
  ])('counts if %s', async (_, use) => {
    const planned = await plannedFor(use)
    expect([planned?.required, planned?.advisory]).toEqual([true, undefined])
  })

  it.each<[string, Use]>([
    ['the profile is built in', { profile: 'pre-deploy' }],
    ['a glob selects all checks', { profile: 'pre-deploy', flags: { select: ['*/*'] } }],
    ['another check is required', own({ policy: { requiredChecks: ['services/calls-start'] } })],
    ['the same profile selects it', own({ select: [id], advisory: ['services'] })],
    [
      'it is required for all profiles',
      { profile: 'own', file: { checks, profiles: { own: { advisory: [id] } } } },
    ],
  ])('does not count if %s', async (_, use) => {
    expect(await plannedFor(use)).toMatchObject({ required: false, advisory: true })
  })

  it('does not decide whether a node may stop', async () => {
    expect(await plannedFor(own({ select: [id] }), prepareForRestart)).toMatchObject({ advisory: true })
  })
})

it('keeps addresses that the guard has found, although the user has named none', async () => {
  const { settings } = await prepared({})
  expect(withNodes({ ...settings, addresses: ['http://pod:5122'] }).addresses).toEqual(['http://pod:5122'])
})

describe("with the variable of Restate's CLI", () => {
  const env = { RESTATE_ADMIN_URL: 'https://admin.example' }
  const targetOf = async (use: Use) => {
    const { plan, settings } = await prepared({ env, ...use })
    const { addresses, adminUrl } = await chooseTarget(plan, settings)
    return { addresses, adminUrl }
  }

  it.each<Use>([{ profile: 'maintenance' }, { flags: { select: ['health'] } }])(
    '%j checks the local node',
    async (use) => {
      expect(await targetOf(use)).toEqual({ addresses: ['http://localhost:5122'], adminUrl: null })
    },
  )

  it.each(['default', 'pre-deploy'])('the profile %s checks the Admin API', async (profile) => {
    expect(await targetOf({ profile })).toEqual({ addresses: [], adminUrl: env.RESTATE_ADMIN_URL })
  })

  it('maintenance refuses an Admin API that was given instead of nodes', async () => {
    const use = { profile: 'maintenance', flags: { 'admin-url': env.RESTATE_ADMIN_URL } }
    await expect(targetOf(use)).rejects.toMatchObject({ code: 'RP1047' })
  })
})

describe('a gate with the report of an earlier release', () => {
  /** The checks that the gate requires, but the report lacks. */
  const missing = async (release: string, use: Use, without = '') => {
    using _stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const whole = await parseAnyReport(gunzipSync(frozen(`${release}/report-healthy.json.gz`)).toString(), '')
    const checks = whole.checks.filter((check) => check.id !== without)
    const { settings, ...rest } = await prepared(use)
    return expectedIn({ ...whole, checks }, wantedOf(rest), {
      named: settings.select,
      config: use.file ?? {},
    }).filter((wanted) => checks.every((check) => check.id !== wanted))
  }

  it.each(['937a8ccf', 'c7e92b09', '44f0dd9b', 'd66bca4f', '8040610f', '18532c08'])(
    'does not require checks that %s did not have',
    async (release) => {
      expect(await missing(release, {})).toEqual([])
    },
  )

  it('requires a check that the release had, or that the user names', async () => {
    const added = 'health/calls-answered'
    expect(await missing('c7e92b09', {}, added)).toEqual([added])
    expect(await missing('937a8ccf', { flags: { select: ['health', added] } })).toEqual([added])
    const file = { plugins: ['@restate-preflight/plugin-services'] }
    expect(await missing('937a8ccf', { file })).toEqual([id])
  })

  const commits = Object.keys(addedAfter).filter((release) => !release.includes('.'))

  it.each(commits)('knows the checks that were added after %s', async (release) => {
    const added = (JSON.parse(frozen('surface.json').toString()) as { checks: Record<string, string[]> })
      .checks
    const checks = Object.values(added)
      .slice(0, Object.keys(added).indexOf(release) + 1)
      .flat()
    const today = (await prepared({})).plugins.flatMap((plugin) => plugin.checks.map((check) => check.id))
    const listed = Object.values(addedAfter).slice(Object.keys(addedAfter).indexOf(release)).flat()
    expect(listed.toSorted(), 'List a new check in src/stored/added-checks.ts').toEqual(
      today.filter((one) => !checks.includes(one)).toSorted(),
    )
  })
})
