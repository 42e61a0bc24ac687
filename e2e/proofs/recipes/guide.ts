import { readFile, writeFile } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { type LocalNode, restateBinary, type ServerVersion } from '@restate-preflight/local-cluster'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

/** One run of a recipe. */
export interface Pipeline {
  readonly node: LocalNode
  readonly version: ServerVersion
  /** The working directory, which keeps the script of the rollback. */
  readonly folder: string
  readonly service: string
  readonly address: 'new' | 'fixed'
  readonly hasSmokeTest: boolean
  /** Where the new code will run, and where its copy runs. */
  readonly uri: string
  readonly copyUri: string
  /** Takes the place of `docker compose up --wait`. */
  readonly rollOut: () => Promise<void>
}

const guide = await readFile(
  join(import.meta.dirname, '../../../docs/how-to/gate-a-service-deployment.md'),
  'utf8',
)

const titles = { new: 'A new address for each version', fixed: 'A fixed address' }

/** Three calls, of which the last is one-way. */
const smokeTest = `#!/bin/sh -e
call() { curl --fail --silent --show-error --noproxy '*' --output /dev/null --json "$2" "$SERVICE_URL/$1"; }
call add 2
call add 3
call notify/send 1
`

/** How a shell has ended. */
export interface ShellResult {
  readonly exitCode: number | undefined
  readonly output: string
}

/** Runs a recipe in a shell as the guide prints it, except for the addresses. Each recipe writes its rollback. */
export const followRecipe = (pipeline: Pipeline): Promise<ShellResult> => {
  const { address, uri, copyUri } = pipeline
  const outputs = '-o sh=rollback.sh'
  const recipe = `${scriptUnder(titles[address])}${address === 'fixed' ? ` ${outputs}` : ''}`
    .replaceAll(/http:\/\/cart(?:-\$VERSION)?:9080/g, uri)
    .replaceAll('http://localhost:9081', copyUri)
    .replace(outputs, outputs + smokeTestOf(pipeline))
  return runShell(recipe, pipeline)
}

/** The end of a `verify` command. */
export const smokeTestOf = ({ hasSmokeTest }: Pipeline): string =>
  hasSmokeTest ? scriptUnder('Run a smoke test').replace(/^.*(?= -- )/, '') : ''

/** Runs a script with the programs and the variables of a pipeline. */
export const runShell = async (script: string, pipeline: Pipeline): Promise<ShellResult> => {
  const { node, version, folder, service, rollOut } = pipeline
  const programs = {
    'smoke-test': smokeTest,
    docker: '#!/bin/sh\necho ROLLOUT\nread -r done\n',
    'restate-preflight': `#!/bin/sh\nexec '${process.execPath}' '${cliPath}' "$@"\n`,
  }
  for (const [name, text] of Object.entries(programs))
    await writeFile(join(folder, name), text, { mode: 0o755 })
  const shell = execa('sh', ['-c', script], {
    cwd: folder,
    all: true,
    reject: false,
    timeout: 600_000,
    killDescendants: true,
    extendEnv: false,
    env: {
      PATH: [folder, dirname(restateBinary(version)), process.env['PATH']].join(delimiter),
      HOME: folder,
      RESTATE_ADMIN_URL: node.adminUrl,
      SERVICE_URL: `${node.ingressUrl}/${service}`,
    },
  })
  using _ = { [Symbol.dispose]: () => void shell.kill() }
  for await (const line of shell) if (line === 'ROLLOUT') await rollOut().then(() => shell.stdin.end('\n'))
  const { exitCode, all } = await shell
  return { exitCode, output: all }
}

const scriptUnder = (title: string): string => {
  const [, script] = new RegExp(`# ${title}\n.*?\`{3}sh\n(.*?)\n\`{3}`, 's').exec(guide) ?? []
  if (script === undefined) throw new Error(`The guide has no recipe "${title}".`)
  return script
}
