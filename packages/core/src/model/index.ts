/**
 * The data that Restate nodes report, with the names of Restate: nodes configuration, partition table, logs, cluster state and
 * others.
 * @packageDocumentation
 */
export * from './call-groups.ts'
export * from './call-position.ts'
export * from './call-probes.ts'
export * from './cluster-state.ts'
export * from './epoch-metadata.ts'
export * from './freeze-reason.ts'
export * from './gossip.ts'
export * from './ident.ts'
export * from './loglet-tails.ts'
export * from './logs.ts'
export * from './metadata-server.ts'
export * from './metadata-writes.ts'
export * from './metadata.ts'
export * from './node-clock.ts'
export * from './node-metrics.ts'
export * from './node-settings.ts'
export * from './nodes-configuration.ts'
export * from './outcomes.ts'
export * from './partition-table.ts'
export * from './pods.ts'
export * from './replication.ts'
export * from './rule-book.ts'
export * from './scalar.ts'
export * from './services.ts'
