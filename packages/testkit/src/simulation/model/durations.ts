/** Durations in milliseconds, rounded from measurements on clusters of three nodes with 1.7.12 on one machine. */
export const durations = {
  /** From the start of a process until it answers and waits to be provisioned. */
  boot: 300,
  /** From provisioning, or from finding a store, until a node is registered. */
  join: 150,
  /** Nodes do not join at the same time. */
  joinSpread: 200,
  /** From registration until all roles have started. */
  rolesStart: 350,
  /** From provisioning until the first replicas are placed. The failure detector first waits for other nodes. */
  firstPlacement: 6_200,
  /** From the placement until a leader has claimed its partition. */
  lead: 1_200,
  /** A change of a replica set is written twice: as the next configuration, and as the current one. */
  placementStage: 500,
  /** From a new leader until its log has a new segment. */
  extendLogs: 3_000,
  firstLogs: 250,
  /**
   * Until replicas of a silent node are placed elsewhere. If the leader of the metadata store is silent, this is delayed until there
   * is a new one.
   */
  giveUp: 2_300,
  giveUpLeader: 11_000,
  /** Until gossip marks a silent node as dead, or a node that is heard again as alive. The node itself notices it a little later. */
  gossipFailure: 1_400,
  gossipSuspect: 5_000,
  gossipSuspectOfItself: 5_600,
  /** The default of `gossip-time-skew-threshold`. */
  gossipTimeSkew: 1_000,
  /** From a restart, or the return of a silent process, until replicas move back. The node is suspect first. */
  placeAgain: 3_000,
  placeSuspect: 6_000,
  /** Since 1.8.2: the default of `admin.reconfiguration-grace-period` (`crates/types/src/config/admin.rs`). */
  gracePeriod: 300_000,
  /** Since 1.8.2: until a replica has caught up with a busy leader. Not measured: `release-notes/v1.8.2.md` says "several minutes". */
  handover: 120_000,
  /** Duration of a node removal, because its replicas and logs move first. */
  drain: 8_000,
  elect: 1_300,
  electAfterSilence: 2_000,
  stepDown: 1_600,
  /** How long members still report a leader that they no longer hear. */
  trustInLeader: 1_500,
  /** HTTP/2 keep-alive between nodes: 5 s until the ping, and 5 s until the timeout, from the last message. */
  pinnedToHungLeader: 9_000,
  brokenOff: 500,
  /** Nodes notify each other about writes. */
  spread: 60,
  /** Nodes notice writes without a notification every 10 s, plus up to 30%. */
  idleRefresh: 10_000,
  idleRefreshSpread: 3_000,
  /** How often a metadata server updates its status. */
  metadataStatus: 5_000,
  /** How often an admin node asks all nodes, and how long it waits for a silent one. */
  clusterView: 1_500,
  clusterViewPatience: 4_500,
} as const
