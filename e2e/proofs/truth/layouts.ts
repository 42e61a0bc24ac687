import type { NodeRole } from '@restate-preflight/local-cluster'

/** The nodes of a cluster, and their roles. n1 is always an admin node, and n3 always stores logs. */
export interface Layout {
  readonly name: string
  readonly roles: { readonly [node: string]: readonly NodeRole[] }
}

const withoutAdmin = ['metadata-server', 'log-server', 'worker', 'http-ingress'] as const
const all = ['admin', ...withoutAdmin] as const

export const uniform: Layout = { name: 'all roles on each node', roles: { n1: all, n2: all, n3: all } }

const oneAdmin: Layout = { name: 'one admin node', roles: { n1: all, n2: withoutAdmin, n3: withoutAdmin } }

const separate: Layout = {
  name: 'separate roles',
  roles: {
    n1: ['admin', 'metadata-server', 'http-ingress'],
    n2: ['metadata-server', 'worker', 'http-ingress'],
    n3: ['metadata-server', 'log-server'],
    n4: ['worker'],
    n5: ['admin', 'log-server'],
    n6: ['log-server'],
  },
}

/** Layouts take turns, so that three consecutive seeds or rounds have all of them. */
export const layoutOf = (seed: number, round: number): Layout =>
  [separate, uniform, oneAdmin][(seed + round) % 3] ?? uniform
