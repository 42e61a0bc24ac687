import { spawnSync } from 'node:child_process'
import { networkInterfaces } from 'node:os'
import { execa } from 'execa'

const unshare = [...(process.getuid?.() === 0 ? [] : ['--map-root-user']), '--net']
const env = { PATH: `${process.env['PATH']}:/usr/sbin:/sbin` }

/** Why tests in a network of their own are skipped, which is printed; undefined if they can run. With CI=true, it throws instead. */
export const whyNoOwnNetwork = (): string | undefined => {
  if (spawnSync('unshare', [...unshare, 'ip', 'link'], { env }).status === 0) return undefined
  const reason = 'they need unshare, ip, and the permission to create a network namespace'
  if (process.env['CI'] === 'true') throw new Error(`With CI=true, tests are not skipped: ${reason}`)
  console.warn(`SKIPPED tests: ${reason}`)
  return reason
}

/** Starts this script again in a network that has only loopback, where it can use fixed ports. It returns only in that process. */
export const enterOwnNetwork = async (): Promise<void> => {
  // A new network has no address until its loopback device is up.
  if (Object.keys(networkInterfaces()).length === 0)
    return void (await execa('ip', ['link', 'set', 'lo', 'up'], { env }))
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const { exitCode = 1 } = await execa('unshare', [...unshare, ...again], { stdio: 'inherit', reject: false })
  process.exit(exitCode)
}

/** Runs a script of this folder that calls `enterOwnNetwork`. */
export const runInOwnNetwork = (script: string, args: readonly string[]) =>
  execa(process.execPath, ['--conditions=@restate-preflight/source', script, ...args], {
    cwd: import.meta.dirname,
    timeout: 360_000,
  })
