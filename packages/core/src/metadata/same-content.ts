/**
 * What two copies of a metadata value may differ in, although they have the same content. The checks and every comparison use it.
 * @packageDocumentation
 */

/** Lists that represent a map or a set. Their order has no meaning. */
export const unorderedLists: ReadonlySet<string> = new Set([
  'nodes',
  'logs',
  'partitions',
  'roles',
  'features',
  'nodeset',
  'replica_set',
  'deployments_v2',
  'deployments',
  'services',
  'handlers',
  'subscriptions',
  'kafka_clusters',
  'rules',
])

/** Fields that can differ between equal versions of a value. */
export const uncomparedFields: ReadonlySet<string> = new Set([
  // The time of a change. If members of the metadata store apply the same change, such as the removal of a member, each one uses its own clock, so
  // their caches differ permanently (seen on 1.7.12).
  'modified_at',
  // The address lists of a node. Servers before 1.8.2 drop them from their caches.
  'addresses',
  'ctrl_addresses',
  // Restate 1.2 and 1.3 wrote this field to the partition table. Later versions ignore it, and leave it out of their caches.
  'placement',
  // In `nodes_config` since 1.6. Older nodes leave it out of their caches.
  'binary_version',
])
