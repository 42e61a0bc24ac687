import { type CheckContext, type ClusterParts, facts } from '@restate-preflight/core'

/** The facts from which a check computes what would stop without some nodes. */
export const partFacts = {
  configuration: facts.nodesConfiguration,
  table: facts.partitionTable,
  logs: facts.logs,
  epochs: facts.epoch,
  views: facts.clusterState,
  servers: facts.metadataServer,
  idents: facts.ident,
  trimPoints: facts.trimPoint,
  settings: facts.settings,
} as const

type PartContext = Pick<
  CheckContext<typeof partFacts, Record<never, never>, Record<never, never>, 'cluster'>,
  'facts' | 'look' | 'available' | 'nameOf' | 'lifecycle'
>

/** The parts of the cluster, for a check that declares `partFacts`. */
export const readParts = ({
  facts: read,
  look,
  available,
  nameOf,
  lifecycle,
}: PartContext): ClusterParts => ({
  configuration: read.configuration,
  table: read.table,
  logs: read.logs,
  epochs: read.epochs,
  trimPoints: available('trimPoints'),
  settings: available('settings'),
  views: available('views'),
  servers: available('servers'),
  identOf: (node) => look('idents', node),
  nameOf,
  lifecycle,
})
