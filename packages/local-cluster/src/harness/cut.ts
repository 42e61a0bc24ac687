import { execa } from 'execa'
import type { LocalNode } from '../types.ts'
import { isInOwnNetwork, whyNoOwnNetwork } from './own-network.ts'

/** Why links cannot be cut on this machine; undefined if they can, after `enterOwnNetwork`. */
export const whyNoCuts = (): string | undefined =>
  process.getuid?.() === 0
    ? whyNoOwnNetwork(['iptables', ...dropRule(groupOf(0), '1')])
    : 'cutting links needs root'

/** The `gid` of each node by its position, because packets can be filtered by the group of their sender. It does not need to exist. */
export const groupOf = (index: number): number => 62_001 + index

/** Drops all packets between these nodes, like a disconnected cable. */
export const cut = async (nodes: readonly LocalNode[], ends: readonly string[]): Promise<void> => {
  for (const [index, from] of nodes.entries())
    for (const to of nodes)
      if (from !== to && ends.includes(from.name) && ends.includes(to.name))
        await filter(dropRule(groupOf(index), new URL(to.address).port))
}

/** Removes the rules of all cuts. */
export const reconnect = (): Promise<void> => filter(['--wait', '5', '-F', 'OUTPUT'])

const filter = async (args: readonly string[]): Promise<void> => {
  if (!isInOwnNetwork()) throw new Error('call enterOwnNetwork before changing the packet filter')
  await execa('iptables', args)
}

const dropRule = (group: number, port: string): readonly string[] =>
  `--wait 5 -A OUTPUT -o lo -p tcp --dport ${port} -m owner --gid-owner ${group} -j DROP`.split(' ')
