/** The commands with which Restate's own tools learn what a check reads. */
import { randomBytes } from 'node:crypto'
import { type LocalCluster, restateBinary, restatectlBinary } from '@restate-preflight/local-cluster'

export type CommandLine = readonly string[]

/** The command that operators run first. */
export const restatectlStatus = ({ addresses: [address = ''] }: LocalCluster): CommandLine => [
  restatectlBinary(),
  'status',
  '-s',
  address,
]

/** The state of the cluster. It leaves out the settings, the services, and whether the partitions answer. */
export const restatectlCommands = ({ addresses: [address = ''] }: LocalCluster): readonly CommandLine[] =>
  [
    'status --extra',
    'nodes list --extra',
    'partitions list',
    'logs list',
    'metadata-server list-servers',
    'replicated-loglet list-servers',
    'config get',
  ].map((command) => [restatectlBinary(), ...command.split(' '), '-s', address])

/** The rest: two queries about nodes, the services and their calls, and as many probes as a check sends. */
export const furtherCommands = (cluster: LocalCluster, partitions: number): readonly CommandLine[] => {
  const [address = ''] = cluster.addresses
  const restate = ['env', `RESTATE_ADMIN_URL=${cluster.node('n1').adminUrl}`, restateBinary()]
  const probes = ['n1', 'n2', 'n3'].flatMap((name) =>
    Array.from(
      { length: partitions },
      () => `${cluster.node(name).ingressUrl}/restate/invocation/${unknownId()}/output`,
    ),
  )
  return [
    ...[
      'select plain_node_id, state from nodes',
      "select plain_node_id, key, value from config where key like 'worker.snapshots%'",
    ].map((sql) => [restatectlBinary(), 'sql', sql, '-s', address]),
    ...['deployments', 'services', 'subscriptions', 'invocations'].map((what) => [...restate, what, 'list']),
    ['curl', '--silent', '--noproxy', '*', '--parallel', ...probes],
  ]
}

/** A valid ID of an invocation that does not exist, in a random partition. */
const unknownId = (): string =>
  `inv_11${randomBytes(5).toString('hex')}1${randomBytes(11).toString('hex').slice(1)}`
