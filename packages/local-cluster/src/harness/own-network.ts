import { spawnSync } from 'node:child_process'
import { readlinkSync } from 'node:fs'

/** Holds the network that this program has left. */
const marker = 'LOCAL_CLUSTER_OUTER_NETWORK'
const PATH = `${process.env['PATH']}:/usr/sbin:/sbin`
const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user']
/** Runs the command after it in a network that has only loopback. */
export const unshare = ['unshare', ...asRoot, '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh']

const currentNetwork = (): string => readlinkSync('/proc/self/ns/net')

export const isInOwnNetwork = (): boolean => marker in process.env && process.env[marker] !== currentNetwork()

/** Why a command does not work in a new network; undefined if it does. */
export const whyNoOwnNetwork = (command: readonly string[] = ['true']): string | undefined => {
  const { status, error, stderr } = spawnSync('env', [...unshare, ...command], {
    encoding: 'utf8',
    env: { PATH },
  })
  return status === 0 ? undefined : `no network namespace: ${error?.message ?? stderr.trim()}`
}

/**
 * Starts this program again in a network that has only loopback, where it can use fixed ports and change the packet filter. It returns
 * only in that network.
 */
export const enterOwnNetwork = (): void => {
  if (isInOwnNetwork()) return
  const program = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  process.execve?.('/usr/bin/env', ['env', ...unshare, ...program], {
    ...process.env,
    PATH,
    [marker]: currentNetwork(),
  })
  throw new Error('this platform cannot replace a process')
}
