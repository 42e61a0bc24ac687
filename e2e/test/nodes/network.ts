import type { LocalNode } from '@restate-preflight/local-cluster'
import { execa } from 'execa'

/** Runs a program of this machine in the network of a container. What it changes there ends with the container. Requires root. */
const within = async (node: LocalNode, ...command: readonly string[]): Promise<void> => {
  const format = '{{.State.Pid}}'
  const { stdout: pid } = await execa('docker', ['inspect', '--format', format, node.containerId ?? ''])
  await execa('nsenter', ['--target', pid, '--net', ...command], {
    env: { PATH: `${process.env['PATH']}:/usr/sbin:/sbin` },
  })
}

/** Drops all packets from one node to another, so that neither can connect to the other. `from.rejoin()` ends it. */
export const disconnect = (from: LocalNode, to: LocalNode): Promise<void> =>
  within(from, 'iptables', '--wait', '5', '-A', 'OUTPUT', '-d', new URL(to.address).hostname, '-j', 'DROP')

/** Lets a node send 7.5 kB per second. Packets wait; none are lost. */
export const slowDown = (node: LocalNode): Promise<void> =>
  within(node, ...'tc qdisc add dev eth0 root tbf rate 60kbit burst 3000 latency 20s'.split(' '))

export const speedUp = (node: LocalNode): Promise<void> =>
  within(node, ...'tc qdisc del dev eth0 root'.split(' '))
