import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { resolveSettings, type LoadedConfig } from '@restate-preflight/config'
import { markdownTable } from '@restate-preflight/core/host'
import type { CommandFlags } from './cli-page.ts'
import { code, escaped, listed, referencePage } from './page.ts'

/** Descriptions that differ from those of the flag, because the variable contains a list or supports fewer formats. */
const ofSettings: { readonly [name: string]: string } = {
  RESTATE_PREFLIGHT_ADDRESS: 'fabric addresses of any nodes, separated by commas',
  RESTATE_ADMIN_URL:
    "URL of the Admin API, as for Restate's CLI; ignored if an address is given or the configuration has clusters",
  RESTATE_PREFLIGHT_OUTPUT:
    'output formats of `check` and `gate`, separated by commas: FORMAT or FORMAT=FILE, for example `pretty,json=report.json`; see [formats](formats.md)',
  RESTATE_PREFLIGHT_SELECT: 'run only these checks, separated by commas: ID, glob, plugin or tag:NAME',
  RESTATE_PREFLIGHT_SERVICE:
    'the services that you release, separated by commas; profiles other than pre-deploy ignore it',
  RESTATE_PREFLIGHT_SKIP: 'skip these checks, separated by commas',
}

/** Variables that are not settings, with their effect. */
const others: { readonly [name: string]: string } = {
  RESTATE_PREFLIGHT_CONFIG: 'configuration file, like `--config`',
  RESTATE_PREFLIGHT_TOKEN: 'token that requests to [`serve`](../how-to/serve.md) need',
  RESTATE_PREFLIGHT_HELM_RELEASE:
    'set by the Helm chart, so that denials of [the guard](guard.md) name chart values instead of flags',
  RESTATE_PREFLIGHT_LAST_RUN:
    'set by the Helm chart: `NAMESPACE/NAME` of the ConfigMap in which `serve` keeps [its last run](guard.md#the-history) for the guard',
  HOSTNAME: 'name of the pod, for `guard --manage-webhook`; set by Kubernetes',
  RESTATE_AUTH_TOKEN:
    'bearer token for the Admin API; see [where tokens go](../how-to/connect-to-a-cluster.md#set-the-url-and-the-token)',
  RESTATECTL_ADDRESS: 'not used; if no node is named, a notice suggests passing it with `-s`',
  RESTATE_HOST: "host of the Admin API for commands about deployments, as for Restate's CLI",
  RESTATE_HOST_SCHEME: '`http` (default) or `https`, for RESTATE_HOST',
  RESTATE_PROFILE: "profile of Restate's CLI, whose cluster commands about deployments use",
  RESTATE_ENVIRONMENT: 'the name of RESTATE_PROFILE before CLI 1.8.2',
  RESTATE_INGRESS_URL: 'since CLI 1.8.2, makes `restate` and commands about deployments ignore the profile',
  RESTATE_CLI_CONFIG_HOME: "folder with the files of Restate's CLI (default: `~/.config/restate`)",
  RESTATE_CLI_CONFIG: "configuration of Restate's CLI (default: `config.toml` in that folder)",
  LOCALAPPDATA: "contains the folder of Restate's CLI on Windows",
  PATH: 'where programs are found; the only variable that `can-i configure` passes on to `--server`',
  NO_COLOR: 'any non-empty value disables colors',
  FORCE_COLOR: '`0` or `false` disables colors; any other value enables them, even in pipes',
  TERM: '`dumb` disables colors',
  GITHUB_STEP_SUMMARY: 'file that `-o github` appends its summary to; set by GitHub Actions',
  GITHUB_SHA: "for `can-i register`, the metadata `git.commit.sha`, as for Restate's CLI",
  GITHUB_REPOSITORY: 'like GITHUB_SHA, for `github.repository`',
  GITHUB_RUN_ID: 'like GITHUB_SHA, for `github.actions.run.id`',
  HOME: 'home directory; the search for a configuration file ends there',
  USERPROFILE: 'like HOME, on Windows',
  XDG_CONFIG_HOME: 'folder of the user configuration (default: `~/.config`)',
  XDG_STATE_HOME: 'folder of the [history](../how-to/record-a-history.md) (default: `~/.local/state`)',
  APPDATA: 'like XDG_CONFIG_HOME, on Windows',
  XDG_CACHE_HOME: 'folder of the cache of compiled code (default: `~/.cache`)',
  NODE_COMPILE_CACHE: 'folder for cached compiled code, instead of one in XDG_CACHE_HOME',
  NODE_DISABLE_COMPILE_CACHE: 'disables the cache of compiled code if set',
}

/** Variables that only Node.js or the start script read, so they do not occur in `src`. */
const notInSource = ['XDG_CACHE_HOME', 'NODE_COMPILE_CACHE', 'NODE_DISABLE_COMPILE_CACHE']

const prefix = 'RESTATE_PREFLIGHT_'

/**
 * `docs/reference/environment.md`: the variables that are read for settings, and those in the source code. @throws Error if a
 * variable has no description or a description has no variable.
 */
export const environmentPage = (root: string, flags: CommandFlags): Promise<string> => {
  const settings = settingVariables()
  const named = namedVariables(root).filter((name) => !settings.includes(name))
  const unexplained = named.filter((name) => others[name] === undefined)
  if (unexplained.length > 0)
    throw new Error(`tools/reference/environment-page.ts does not explain ${listed(unexplained)}`)
  const unread = [
    ...Object.keys(others).filter((name) => !named.includes(name) && !notInSource.includes(name)),
    ...Object.keys(ofSettings).filter((name) => !settings.includes(name)),
  ]
  if (unread.length > 0)
    throw new Error(`tools/reference/environment-page.ts explains ${listed(unread)}, which nothing reads`)
  return referencePage(
    { title: 'Environment variables', from: 'what packages/config and packages/cli read' },
    'A flag overrides its variable. A variable overrides the profile and the configuration file. Empty variables are ignored. `restate-preflight config print` shows where each setting comes from.',
    '## Settings',
    markdownTable(
      ['variable', 'as the flag', 'meaning'],
      settings.map((name) => settingRow(name, flags)),
    ),
    '## Others',
    markdownTable(
      ['variable', 'meaning'],
      Object.entries(others).map(([name, meaning]) => [code(name), meaning]),
    ),
  )
}

/** The variables that are read while the settings are determined. */
const settingVariables = (): readonly string[] => {
  const asked = new Set<string>()
  const env = new Proxy<Record<string, string>>(
    {},
    {
      get: (_, name) => {
        asked.add(String(name))
        return undefined
      },
    },
  )
  const config: LoadedConfig = { config: {}, file: null, directory: '/', origin: 'none', source: null }
  resolveSettings({ flags: {}, env, config })
  return [...asked].sort()
}

/** The variables in the source code that runs on user machines. */
const namedVariables = (root: string): readonly string[] => {
  const files = ['packages/{cli,config,node-settings,runner,reporters,cluster}/src/**/*.ts']
    .flatMap((pattern) => globSync(pattern, { cwd: root }))
    .filter((file) => !file.endsWith('.test.ts') && !file.endsWith('.gen.ts'))
  const names = files.flatMap((file) => [
    ...readFileSync(join(root, file), 'utf8').matchAll(
      /\benv(?:\[\s*'([A-Z_]+)'|\.([A-Z_]+)\b)|\{ ([A-Z_]+(?:, [A-Z_]+)*) \}: [^\n]{0,20}[eE]nv/g,
    ),
  ])
  return [...new Set(names.flatMap(([, a, b, c]) => a ?? b ?? c?.split(', ') ?? []))].sort()
}

const settingRow = (name: string, flags: CommandFlags): readonly string[] => {
  const word = name
    .replace(prefix, '')
    .replace(/^RESTATE(CTL)?_/, '')
    .toLowerCase()
    .replaceAll('_', '-')
  const flag = flags[word]
  if (flag !== undefined) {
    return [code(name), code(`--${word}`), ofSettings[name] ?? escaped(flag.description ?? '')]
  }
  if (word === 'profile') return [code(name), 'argument of `check`', 'the profile']
  throw new Error(`there is no flag for the variable ${name}`)
}
