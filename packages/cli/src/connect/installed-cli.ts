import { spawnSync } from 'node:child_process'

const versionsByPath = new Map<string | undefined, string | undefined>()

/** The version of `restate` on the PATH in these variables; undefined if there is none, or if it prints no version. */
export const findCliVersion = (env: Readonly<Record<string, string | undefined>>): string | undefined =>
  versionsByPath.getOrInsertComputed(env['PATH'], () => {
    const { status, stdout } = spawnSync('restate', ['--version'], {
      env,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 10_000,
      killSignal: 'SIGKILL',
    })
    return status === 0 ? /\b\d+\.\d+\.\d+\S*/.exec(stdout)?.[0] : undefined
  })
