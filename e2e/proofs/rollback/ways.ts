/** The two ways in which a user follows `verify`. */
import { existsSync } from 'node:fs'
import { mkdtempDisposable, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { restateBinary, type ServerVersion } from '@restate-preflight/local-cluster'
import { cliPath, within } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

export const ways = ['script', 'steps'] as const

/** A release that does not work. */
export interface Broken {
  readonly adminUrl: string
  readonly version: ServerVersion
  readonly release: string
  /** Runs after the calls were listed, and before the first of them is paused or moved. */
  readonly inGap: () => Promise<void>
}

/** Restate's CLI on a slow machine: a pause or a move waits for the file `go`. */
const slowCli = (version: ServerVersion): string => `#!/bin/sh
case $* in *'invocations pause'* | *--deployment*) : > waits; until [ -e go ]; do sleep 0.2; done ;; esac
exec '${restateBinary(version)}' "$@"
`

/** Runs `verify`, and then its script or its printed steps. Returns all output, and the exit code of the script. */
export const rollBack = async (
  way: (typeof ways)[number],
  { adminUrl, version, release, inGap }: Broken,
): Promise<{ readonly output: string; readonly exitCode?: number | undefined }> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-rollback-'))
  await symlink(cliPath, join(folder.path, 'restate-preflight'))
  await writeFile(join(folder.path, 'restate'), slowCli(version), { mode: 0o755 })
  const PATH = [folder.path, dirname(process.execPath), process.env['PATH']].join(delimiter)
  const run = execa({
    cwd: folder.path,
    env: { PATH, HOME: folder.path, RESTATE_ADMIN_URL: adminUrl },
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
    timeout: 600_000,
  })
  const verify = await run`restate-preflight verify ${release} -o json -o sh=rollback.sh`
  if (verify.exitCode !== 1) throw new Error(`verify did not fail the release:\n${verify.all}`)
  const { nextSteps } = JSON.parse(verify.stdout) as { readonly nextSteps: readonly { command?: string }[] }
  const commands = unconditional(nextSteps.flatMap(({ command }) => command ?? []))
  const running = way === 'script' ? run`sh rollback.sh` : run`sh -c ${commands.join('\n')}`

  let hasEnded = false
  void running.then(() => (hasEnded = true))
  await within(600_000, () => hasEnded || existsSync(join(folder.path, 'waits')))
  await inGap().finally(() => writeFile(join(folder.path, 'go'), ''))
  const { all, exitCode } = await running
  return { output: way === 'script' ? all : `${commands.join('\n')}\n${all}`, exitCode }
}

/** The commands for a user who knows that steps have changed, and so leaves out the moves of all calls. */
const unconditional = (commands: readonly string[]): readonly string[] => {
  let isWanted = true
  return commands.filter((command) => {
    const continues = /(<|-f) calls\.txt/.test(command)
    const moves = /calls\.txt|--deployment latest/.test(command)
    if (!continues) isWanted = !moves || command.includes('--without-steps')
    return isWanted
  })
}
