/**
 * Installs restate-preflight into a folder under RUNNER_TEMP, with Node.js if the version of the runner is too old. Without a
 * version, it builds the command from the repository of this action. Later steps of the job use the same installation.
 * Environment: RUNNER_TEMP, GITHUB_OUTPUT, INPUT_VERSION. Output: folder.
 */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, delimiter, join, resolve } from 'node:path'
import { env, exit, versions } from 'node:process'
import { fileURLToPath } from 'node:url'
import { setOutputs } from './outputs.mjs'

const limitMs = 600_000
const neededNode = 26
/** The newest version for which npm has a package for each platform. */
const installedNode = '26.10.0'

const repository = fileURLToPath(new URL('..', import.meta.url))

const manifestOf = (path) => JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'))

const run = (cwd, command, ...args) => {
  const { status, error } = spawnSync(command, args, {
    cwd,
    env: { ...env, PATH: `${join(folder, 'node_modules', '.bin')}${delimiter}${env.PATH ?? ''}` },
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: limitMs,
  })
  if (status === 0) return
  const reason = error === undefined ? '' : `: ${error.message}`
  console.error(`Could not install restate-preflight. "${[command, ...args].join(' ')}" failed${reason}`)
  exit(2)
}

const install = (name) => run(folder, 'npm', 'install', '--no-audit', '--no-fund', '--', name)

/** A version, a tag, or a packed file; never a flag of npm, nor a package of another name. */
const packageOf = (version) => {
  if (/^[^-].*\.tgz$/.test(version)) return resolve(version)
  if (/^[0-9A-Za-z][0-9A-Za-z.+-]*$/.test(version)) return `restate-preflight@${version}`
  console.error(`Invalid version of restate-preflight: "${version}".`)
  exit(2)
}

/** Returns the package file. It builds in a copy, because the repository can be the workspace of the job (`uses: ./`). */
const build = () => {
  const source = join(folder, 'source')
  cpSync(repository, source, {
    recursive: true,
    filter: (path) => !['.git', 'node_modules'].includes(basename(path)),
  })
  run(source, 'npm', 'ci', '--ignore-scripts', '--prefer-offline', '--workspace=packages/cli')
  const cli = join(source, 'packages', 'cli')
  run(cli, 'node', 'esbuild.config.mjs')
  run(cli, 'npm', 'pack', '--ignore-scripts')
  return join(cli, `restate-preflight-${manifestOf(cli).version}.tgz`)
}

const named = env.INPUT_VERSION ? packageOf(env.INPUT_VERSION) : undefined
// A step in between can pack another file to the same path, or select another version of Node.js.
const key = createHash('sha256')
  .update(versions.node)
  .update(named?.endsWith('.tgz') && existsSync(named) ? readFileSync(named) : (named ?? repository))
const folder = join(env.RUNNER_TEMP, `restate-preflight-${key.digest('hex').slice(0, 16)}`)
const complete = join(folder, 'complete')

if (!existsSync(complete)) {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  // Since version 12, npm only runs the scripts of packages that are listed here. The one of `node` downloads the program.
  writeFileSync(join(folder, 'package.json'), '{"private":true,"allowScripts":{"node":true}}\n')
  if (Number(versions.node.split('.')[0]) < neededNode) install(`node@${installedNode}`)
  install(named ?? build())
  writeFileSync(complete, '')
}
setOutputs({ folder })
