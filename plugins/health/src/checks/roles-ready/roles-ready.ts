import { clusterSubject, defineCheck, facts, nodeKey } from '@restate-preflight/core'
import type { Ident } from '@restate-preflight/core/model'
import { requireRegistration } from '../../registration.ts'
import { answeredValue } from '../../silence.ts'

/** How a node reports a role. The ingress has no status of its own. */
const statusOfRole: Readonly<Record<string, (ident: Ident) => string>> = {
  admin: ({ adminStatus }) => adminStatus,
  worker: ({ workerStatus }) => workerStatus,
  'log-server': ({ logServerStatus }) => logServerStatus,
  'metadata-server': ({ metadataServerStatus }) => metadataServerStatus,
}
const statusOf = (role: string, ident: Ident): string => statusOfRole[role]?.(ident) ?? 'ready'
const isReady = (status: string): boolean => ['ready', 'member', 'standby'].includes(status)

const restoreRoles = {
  text: 'If {role} {role|is|are} missing from `roles` in the configuration of {node}, add {role|it|them} again, and restart the node.',
  tasks: ['configure'],
  on: '{node}',
} as const

const endMigrationMode = {
  text: 'If {node} {node|was|were} started with `--metadata-migration-mode`, which turns off these roles and the ingress, finish the migration, and restart {node|it|them} without that flag.',
  tasks: ['restart'],
  on: '{node}',
} as const

export const rolesReady = defineCheck({
  id: 'health/roles-ready',
  should: 'every role of an alive node is ready',
  tags: ['nodes'],
  per: 'node',
  facts: {
    ident: facts.ident,
    configuration: facts.nodesConfiguration,
    epochs: facts.epoch,
    logs: facts.logs,
  },
  absence: { reported: ['ident'], spared: ['epochs', 'logs'] },
  settleMs: 30_000,
  transitional: true,
  clues: ['unregistered-change'],
  messages: {
    'role-not-ready': {
      summary: 'The {role} {role|role is|roles are} not ready on {node}',
      details: 'The role is {status} on {node}. Other nodes where it is ready: {others}.',
      impact: '{node} {node|does|do} not do the work of this role. Other nodes do it, if there are any.',
      fix: [
        {
          text: 'Check the {node|log|logs} of {node} for errors while the role starts.',
          tasks: ['read-log'],
          on: '{node}',
        },
        'If the role was removed from `roles` in the configuration, add it again, or move the data of the role to other nodes first.',
      ],
    },
    'role-missing': {
      summary: '{node} {node|runs|run} without the {role} {role|role|roles}',
      details: 'The metadata still places {work} there.',
      impact: 'These copies are missing, and calls wait if too few others are left.',
      unsettles: true,
      fix: [restoreRoles],
    },
    'writes-disabled': {
      summary:
        'The log {node|server|servers} of {node} {node|has|have} stopped writing, because {node|its disk failed or is|their disks failed or are} full',
      details:
        'After a failed write, a log server stays read-only until the node restarts. Other nodes with a working log server: {others}.',
      impact: '{node} {node|stores|store} no new log records. The logs depend on the other log servers.',
      fix: [
        {
          text: 'Check the disk of {node}. Free up space, or replace the disk. The {node|log|logs} of {node} {node|shows|show} the failed write.',
          tasks: ['read-log'],
          on: '{node}',
        },
        { text: 'Then restart {node|the node|the nodes one at a time}.', tasks: ['restart'], on: '{node}' },
      ],
    },
  },
  run(context) {
    const { facts, look, available, nameOf, report, notApplicable } = context
    const node = context.target.id
    const { nodes } = facts.configuration
    const { id, roles } = requireRegistration(facts.configuration, node, context)
    const ident = answeredValue(look('ident'), node, context)
    if (ident.nodeId === null) return notApplicable(`${nameOf(node)} has not joined: see health/node-alive`)
    if (ident.status === 'shutting-down') return notApplicable(`${nameOf(node)} is shutting down`)
    const isCountedOn = {
      worker: () =>
        available('epochs')
          .values()
          .some((epoch) => epoch?.current.replicaSet.includes(id)),
      'log-server': () =>
        available('logs')
          .get(clusterSubject)
          ?.logs.map(({ chain }) => chain.at(-1)?.loglet)
          .some((tail) => tail?.kind === 'replicated' && tail.nodeset.includes(id)),
    }
    const missing = (['worker', 'log-server'] as const).filter(
      (role) => !roles.includes(role) && isCountedOn[role](),
    )
    if (missing.length > 0) {
      const work = missing.map((role) => (role === 'worker' ? 'partitions' : 'logs'))
      const mayMigrate = roles.every((role) => role === 'admin' || role === 'metadata-server')
      report(
        'role-missing',
        { node, role: missing, work },
        { severity: 'medium', ...(mayMigrate && { fix: [endMigrationMode, restoreRoles] }) },
      )
    }
    for (const role of roles) {
      const status = statusOf(role, ident)
      if (isReady(status)) continue
      const idents = available('ident')
      const others = nodes
        .filter((other) => other.roles.includes(role))
        .map(({ id }) => nodeKey(id))
        .filter((key) => {
          const other = idents.get(key)
          return key !== node && other !== undefined && isReady(statusOf(role, other))
        })
      const severity = others.length === 0 ? 'high' : 'medium'
      if (role === 'log-server' && status === 'failsafe')
        report('writes-disabled', { node, others }, { severity })
      else report('role-not-ready', { node, role, status, others }, { severity })
    }
  },
})
