import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { resolveSettings, type SettingFlags } from '@restate-preflight/config'
import { preflight } from '@restate-preflight/core'
import { killAndRestart, restate } from '@restate-preflight/core/helpers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { completeCommand } from '../src/advice/same-cluster.ts'
import { tokenSourceOf, tokenVariables } from '../src/connect/admin-token.ts'
import { forDeployments } from '../src/connect/for-deployments.ts'
import { adminUrlOfCli, type Shell } from '../src/connect/restate-cli.ts'
import { withRestateFlags } from '../src/flags/restate-flags.ts'

type Texts = Readonly<Record<string, string>>

const config = `
[global.cloud]
access_token = "of-login"

[prod]
admin_base_url = "https://prod.example.com:9070/"
bearer_token = "of-prod"

[cloud]
environment_type = "cloud"
admin_base_url = "https://cloud.example.com:9070"

[staging]
admin_base_url = "http://staging:9070"
`

/** A home directory with the configuration of the CLI and these further files, and a shell in a folder of it. */
const shellWith = (env: Texts, files: Texts = {}): Shell => {
  const home = mkdtempSync(join(tmpdir(), 'preflight-cli-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  for (const [name, text] of Object.entries({
    '.config/restate/config.toml': config,
    '.env': '',
    ...files,
  })) {
    mkdirSync(dirname(join(home, name)), { recursive: true })
    writeFileSync(join(home, name), text)
  }
  return { env: { HOME: home, PATH: home, ...env }, cwd: join(home, '.config') }
}

const settingsIn = (shell: Shell, flags: SettingFlags = {}) =>
  forDeployments(
    resolveSettings({
      flags,
      env: shell.env,
      config: { config: {}, file: null, directory: shell.cwd, origin: 'none', source: null },
    }),
    shell,
  )

const prod = { '.config/restate/environment': 'prod\n' }
const prodUrl = 'https://prod.example.com:9070/'

describe('a command about deployments', () => {
  it.each<readonly [string, Texts, Texts, string, string | undefined]>([
    ['nothing', {}, {}, 'http://127.0.0.1:9070', undefined],
    ['a selected environment', {}, prod, prodUrl, 'of-prod'],
    ['RESTATE_ENVIRONMENT', { RESTATE_ENVIRONMENT: 'Staging' }, prod, 'http://staging:9070', undefined],
    ['a login', { RESTATE_ENVIRONMENT: 'cloud' }, {}, 'https://cloud.example.com:9070', 'of-login'],
    ['RESTATE_HOST', { RESTATE_HOST: 'h', RESTATE_HOST_SCHEME: 'https' }, prod, 'https://h:9070', undefined],
    ['RESTATE_ADMIN_URL', { RESTATE_HOST: 'h', RESTATE_ADMIN_URL: 'http://u' }, prod, 'http://u', undefined],
    ['a token in the shell', { RESTATE_AUTH_TOKEN: 'of-shell' }, prod, prodUrl, 'of-shell'],
    ['empty variables', { RESTATE_HOST: '', RESTATE_ENVIRONMENT: '' }, prod, prodUrl, 'of-prod'],
    [
      'a .env file',
      { STAGE: 'qa' },
      {
        ...prod,
        '.env': 'export RESTATE_HOST=restate-${STAGE}\r\nRESTATE_AUTH_TOKEN="of-dotenv" # ours\r\n',
      },
      'http://restate-qa:9070',
      'of-dotenv',
    ],
    [
      'another file',
      { RESTATE_CLI_CONFIG: 'own.toml' },
      { '.config/own.toml': '\ufeff[local]\nadmin_base_url = "http://own:1"' },
      'http://own:1',
      undefined,
    ],
  ])('asks the cluster of Restate’s CLI with %s', (_, env, files, adminUrl, token) => {
    const shell = shellWith(env, files)
    const settings = settingsIn(shell)
    expect(settings).toMatchObject({ addresses: [], adminUrl })
    const source = tokenSourceOf(settings, shell)
    expect('token' in source ? source.token : undefined).toBe(token)
  })

  it.each([{ address: ['n1'] }, { namespace: 'shop' }, { 'admin-url': 'http://a' }])(
    'does not read the CLI with %j',
    (flags) => {
      const shell = shellWith({ RESTATE_HOST: 'h' }, { '.config/restate/config.toml': '[' })
      expect(settingsIn(shell, flags).adminUrl).toBe(flags['admin-url'] ?? null)
    },
  )

  // The expected hosts are those that `restate whoami` 1.7.12 prints.
  it.each([
    ['RESTATE_HOST=a\nRESTATE_HOST=b\n', 'a'],
    ['A=a\nA=b\nRESTATE_HOST=${A}${B}\nB=c\n', 'a'],
    ['A=a\nA_B=b\nRESTATE_HOST=$A_B\n', 'a_B'],
    ["KEY=\"1\nRESTATE_HOST=b\n\"\nRESTATE_HOST='a' # it's ours\n", 'a'],
    ['RESTATE_HOST=a\nB="open\n', 'a'],
    ['GREETING=hello world\nRESTATE_HOST=a\n', '127.0.0.1'],
    ['DB_PASSWORD=pa$$word\nRESTATE_HOST=a${DB_PASSWORD}\n', 'apa'],
    ["DIR='C:\\app'\nPRICE=5$\nRESTATE_HOST=a$constructor\n", 'a'],
    ['A=1\nPASSWORD="s3cret$A"\nRESTATE_HOST=a\n', '127.0.0.1'],
    ["A=1  # it's\nRESTATE_HOST=a\n", '127.0.0.1'],
    ['debug\nRESTATE_HOST=a\n', '127.0.0.1'],
  ])('reads the .env file %j as the CLI does', (text, host) => {
    expect(settingsIn(shellWith({}, { '.env': text })).adminUrl).toBe(`http://${host}:9070`)
  })

  it('refuses an environment without a URL', () => {
    expect(() => settingsIn(shellWith({ RESTATE_ENVIRONMENT: 'prd' }))).toThrow(
      '"prd" selected, but no admin_base_url',
    )
  })

  it('refuses an invalid configuration without quoting it', () => {
    const shell = shellWith({}, { '.config/restate/config.toml': '[prod]\nbearer_token = s3cret' })
    expect(() => settingsIn(shell)).toThrow(/^Cannot read \S+, which .*: invalid TOML in line 2\.$/)
  })
})

/** Puts a `restate` on the PATH that prints this version. */
const withCli = (shell: Shell, version: string | null): Shell => {
  if (version !== null)
    writeFileSync(join(shell.env['PATH'] ?? '', 'restate'), `#!/bin/sh\necho restate-cli ${version}`, {
      mode: 0o755,
    })
  return shell
}

// CLI 1.8.2 is not on npm, so its results are taken from `load_from_env` in `cli/src/cli_env.rs` of that tag.
describe('the profiles of CLI 1.8.2', () => {
  const [local, staging] = ['http://127.0.0.1:9070', 'http://staging:9070']
  const using = (name: string) => ({
    '.config/restate/config.toml': `[global]\nprofile = "${name}"\n${config}`,
  })
  const ofProd = `${prodUrl} of-prod`
  const reached = (shell: Shell, environment: string | null = null): string => {
    const adminUrl = environment === null ? settingsIn(shell).adminUrl : adminUrlOfCli(shell, environment)
    const source = tokenSourceOf({ adminUrl, environment }, shell)
    return [adminUrl, ...('token' in source ? [source.token] : [])].join(' ')
  }

  it.each<readonly [string, Texts, Texts, newer: string, older: string, without: string]>([
    ['`profile use`', {}, using('prod'), ofProd, local, ofProd],
    ['`profile use` and the older file', {}, { ...prod, ...using('staging') }, staging, ofProd, staging],
    ['only the older file', {}, prod, ofProd, ofProd, ofProd],
    ['RESTATE_PROFILE', { RESTATE_PROFILE: 'prod' }, using('staging'), ofProd, local, ofProd],
    [
      'both variables',
      { RESTATE_PROFILE: 'prod', RESTATE_ENVIRONMENT: 'staging' },
      {},
      ofProd,
      staging,
      ofProd,
    ],
    ['a .env file', {}, { ...prod, '.env': 'RESTATE_HOST=h' }, ofProd, 'http://h:9070', 'http://h:9070'],
    ['only a token', { RESTATE_AUTH_TOKEN: 'key' }, prod, `${local} key`, `${prodUrl} key`, `${prodUrl} key`],
    ['an empty token', { RESTATE_AUTH_TOKEN: '' }, prod, local, ofProd, ofProd],
    ['only an ingress', { RESTATE_INGRESS_URL: 'http://i' }, prod, local, ofProd, ofProd],
    [
      'a URL and a profile',
      { RESTATE_ADMIN_URL: 'http://u' },
      using('prod'),
      'http://u',
      'http://u',
      'http://u',
    ],
  ])('select the cluster with %s', (_, env, files, ...expected) => {
    const results = ['1.8.2', '1.7.12', null].map((version) =>
      reached(withCli(shellWith(env, files), version)),
    )
    expect(results).toEqual(expected)
  })

  it('have priority over all variables as a flag', () => {
    const env = { RESTATE_HOST: 'h', RESTATE_AUTH_TOKEN: 'key' }
    const results = ['1.8.2', '1.8.1'].map((version) => reached(withCli(shellWith(env), version), 'prod'))
    expect(results).toEqual([ofProd, 'http://h:9070 key'])
  })

  it('fall back on local only if the saved profile is gone', () => {
    expect(reached(withCli(shellWith({}, using('gone')), '1.8.2'))).toBe(local)
    expect(() => reached(withCli(shellWith({ RESTATE_PROFILE: 'gone' }), '1.8.2'))).toThrow('"gone" selected')
  })

  it('have the token of their user of Restate Cloud', () => {
    const text = `
      global.profile = "a@example.com/shop/prod"
      global.cloud.users = { user_1.access_token = "of-a", user_2.access_token = "of-b" }
      ["a@example.com/shop/prod"]
      environment_type = "cloud"
      admin_base_url = "https://cloud"
      cloud.user_id = "user_1"`
    expect(reached(withCli(shellWith({}, { '.config/restate/config.toml': text }), '1.8.2'))).toBe(
      'https://cloud of-a',
    )
  })

  it('are selected by a flag in each part of a printed command', () => {
    const shell = withCli(shellWith({ RESTATE_PROFILE: 'prod' }), '1.8.2')
    const token = () => tokenSourceOf({ adminUrl: prodUrl }, shell)
    const to = { flags: { 'admin-url': prodUrl }, adminUrl: prodUrl, token }
    const piped = {
      program: 'xargs',
      args: ['-n1', 'restate', 'invocations', 'kill'],
      input: preflight('calls'),
    }
    expect([restate('whoami'), piped].map((command) => completeCommand(command, to))).toEqual([
      `RESTATE_ADMIN_URL=${prodUrl} restate -e prod whoami`,
      `restate-preflight calls --admin-url ${prodUrl} --environment prod | RESTATE_ADMIN_URL=${prodUrl} xargs -n1 restate -e prod invocations kill`,
    ])
  })

  // `no_invocations_to_change` in Restate's source makes the kill of an ended call a success from 1.8.0 on.
  it.each([
    ['1.7.12', 1],
    ['1.8.2', 0],
  ])('are selected in both halves of a restart, which CLI %s skips for an ended call', (version, ifEnded) => {
    const shell = withCli(shellWith({ RESTATE_PROFILE: 'prod' }), '1.8.2')
    const to = { flags: {}, adminUrl: prodUrl, token: () => tokenSourceOf({ adminUrl: prodUrl }, shell) }
    const command = completeCommand(killAndRestart({ ids: ['inv_open', 'inv_ended', 'inv_last'] }), to)
    const folder = mkdtempSync(join(shell.cwd, `bin-${version}-`))
    const scripts = {
      // The second call ends after it was listed.
      'restate-preflight': String.raw`printf '%s\n' inv_open inv_ended inv_last`,
      restate: `echo "$@" >> calls.log
        [ "$5" = kill ] || exit 0
        [ "$6" = inv_ended ] && echo "No invocations found for query $6!" && exit ${ifEnded}
        echo "[OK]: Killed 1 invocations"`,
    }
    for (const [name, script] of Object.entries(scripts))
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
    const env = { PATH: `${folder}:${process.env['PATH']}` }
    execFileSync('sh', ['-c', `${command} || :`], { env, cwd: folder })
    expect(readFileSync(join(folder, 'calls.log'), 'utf8').trim().split('\n')).toEqual(
      [
        'kill inv_open',
        'restart-as-new inv_open',
        'kill inv_ended',
        'kill inv_last',
        'restart-as-new inv_last',
      ].map((words) => `-e prod -y invocations ${words}`),
    )
  })

  it('are not selected in a printed command if the token is from a .env file', () => {
    const shell = shellWith({}, { '.env': 'RESTATE_HOST=h\nRESTATE_AUTH_TOKEN=key' })
    const adminUrl = 'http://h:9070'
    const to = { flags: {}, adminUrl, token: () => tokenSourceOf({ adminUrl }, shell) }
    expect(completeCommand(restate('whoami'), to)).toBe(`RESTATE_ADMIN_URL=${adminUrl} restate whoami`)
  })

  it.each([
    ['-p prod can-i register a', 'can-i register a --environment prod'],
    ['verify --profile=prod', 'verify --environment=prod'],
    ['-p prod check', 'check --environment prod'],
    ['check --profile audit', 'check --profile audit'],
  ])('can be named as for the CLI in "%s"', (line, meant) => {
    expect(withRestateFlags(line.split(' ')).join(' ')).toBe(meant)
  })
})

describe('the token', () => {
  const ofShell = { RESTATE_AUTH_TOKEN: 'of-shell' }
  const kept = 'RESTATE_AUTH_TOKEN="$RESTATE_AUTH_TOKEN"'

  it.each<readonly [string, Texts, string | null, string, readonly string[]]>([
    ['of an environment goes to its URL', {}, 'HTTPS://prod.example.com:9070', 'cli', []],
    [
      'of an environment goes to no other port',
      {},
      'https://prod.example.com',
      'none',
      ['RESTATE_AUTH_TOKEN='],
    ],
    ['of an environment does not go without TLS', {}, 'prod.example.com', 'none', ['RESTATE_AUTH_TOKEN=']],
    ['of an environment does not go to a node', {}, null, 'none', ['RESTATE_AUTH_TOKEN=']],
    ['of the shell goes to a given URL', ofShell, 'http://a', 'variable', [kept]],
    ['of the shell goes to its host', { ...ofShell, RESTATE_HOST: 'a' }, 'a', 'variable', [kept]],
    [
      'of the shell goes to no other host',
      { ...ofShell, RESTATE_HOST: 'b' },
      'a',
      'none',
      ['RESTATE_AUTH_TOKEN='],
    ],
    ['of the shell does not go to a node', ofShell, null, 'none', ['RESTATE_AUTH_TOKEN=']],
    ['is not mentioned if there is none', { RESTATE_ENVIRONMENT: 'staging' }, 'http://a', 'none', []],
  ])('%s', (_, env, adminUrl, from, variables) => {
    const source = tokenSourceOf({ adminUrl }, shellWith(env, prod))
    expect([source.from, tokenVariables(source)]).toEqual([from, variables])
  })

  it.each(['utf8', 'utf16le'] as const)(
    'of a file in %s is read by the printed command as by us',
    (encoding) => {
      const shell = shellWith({})
      const adminTokenFile = join(shell.cwd, "../it's $a.token")
      writeFileSync(adminTokenFile, '\ufeffBearer of-file\r\n\r\n', encoding)
      const [variable] = tokenVariables(tokenSourceOf({ adminUrl: 'http://a', adminTokenFile }, shell))
      expect(
        execFileSync('sh', ['-c', `${variable} printenv RESTATE_AUTH_TOKEN`], { encoding: 'utf8' }),
      ).toBe('of-file\n')
    },
  )
})
