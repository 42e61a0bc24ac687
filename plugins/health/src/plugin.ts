import { definePlugin } from '@restate-preflight/core'
import { adminReady } from './checks/admin-ready/admin-ready.ts'
import { advertisedAddressReachable } from './checks/advertised-address-reachable/advertised-address-reachable.ts'
import { archivedRecordsTrimmed } from './checks/archived-records-trimmed/archived-records-trimmed.ts'
import { callsAnswered } from './checks/calls-answered/calls-answered.ts'
import { certificatesValid } from './checks/certificates-valid/certificates-valid.ts'
import { clocksAgree } from './checks/clocks-agree/clocks-agree.ts'
import { databaseMemoryFits } from './checks/database-memory-fits/database-memory-fits.ts'
import { failureDetectorSeesPeers } from './checks/failure-detector-sees-peers/failure-detector-sees-peers.ts'
import { ingressAvailable } from './checks/ingress-available/ingress-available.ts'
import { leadersStay } from './checks/leaders-stay/leaders-stay.ts'
import { leadersSpread } from './checks/leaders-spread/leaders-spread.ts'
import { limitsAreDistant } from './checks/limits-are-distant/limits-are-distant.ts'
import { logSealable } from './checks/log-sealable/log-sealable.ts'
import { logServersReached } from './checks/log-servers-reached/log-servers-reached.ts'
import { logStorageIntact } from './checks/log-storage-intact/log-storage-intact.ts'
import { logWritable } from './checks/log-writable/log-writable.ts'
import { memoryPoolsHaveRoom } from './checks/memory-pools-have-room/memory-pools-have-room.ts'
import { metadataLogTrimmed } from './checks/metadata-log-trimmed/metadata-log-trimmed.ts'
import { metadataMemberInitialised } from './checks/metadata-member-initialised/metadata-member-initialised.ts'
import { metadataPath } from './checks/metadata-path/metadata-path.ts'
import { metadataQuorum } from './checks/metadata-quorum/metadata-quorum.ts'
import { metadataReadsAreQuick } from './checks/metadata-reads-are-quick/metadata-reads-are-quick.ts'
import { metadataStoreSmall } from './checks/metadata-store-small/metadata-store-small.ts'
import { metadataValuesFit } from './checks/metadata-values-fit/metadata-values-fit.ts'
import { metadataWritesAccepted } from './checks/metadata-writes-accepted/metadata-writes-accepted.ts'
import { nodeAlive } from './checks/node-alive/node-alive.ts'
import { nodesHaveWork } from './checks/nodes-have-work/nodes-have-work.ts'
import { noRestartLoop } from './checks/no-restart-loop/no-restart-loop.ts'
import { nodesStayUp } from './checks/nodes-stay-up/nodes-stay-up.ts'
import { oldSegmentsRemoved } from './checks/old-segments-removed/old-segments-removed.ts'
import { oneMetadataLeader } from './checks/one-metadata-leader/one-metadata-leader.ts'
import { outagesExplained } from './checks/outages-explained/outages-explained.ts'
import { partitionLed } from './checks/partition-led/partition-led.ts'
import { partitionMakesProgress } from './checks/partition-makes-progress/partition-makes-progress.ts'
import { partitionsNotBlocked } from './checks/partitions-not-blocked/partitions-not-blocked.ts'
import { podsRun } from './checks/pods-run/pods-run.ts'
import { podsSpread } from './checks/pods-spread/pods-spread.ts'
import { replicasIntact } from './checks/replicas-intact/replicas-intact.ts'
import { rolesReady } from './checks/roles-ready/roles-ready.ts'
import { snapshotsRecent } from './checks/snapshots-recent/snapshots-recent.ts'
import { snapshotsTaken } from './checks/snapshots-taken/snapshots-taken.ts'
import { storageNotStalled } from './checks/storage-not-stalled/storage-not-stalled.ts'
import { survivesNodeLoss } from './checks/survives-node-loss/survives-node-loss.ts'
import { trimmedLogsHaveSnapshots } from './checks/trimmed-logs-have-snapshots/trimmed-logs-have-snapshots.ts'
import { weakNodesSpared } from './checks/weak-nodes-spared/weak-nodes-spared.ts'
import { membersSound } from './checks/members-sound/members-sound.ts'

/** Whether the parts of the cluster work now. */
export default definePlugin(
  'health',
  [
    nodeAlive,
    rolesReady,
    advertisedAddressReachable,
    certificatesValid,
    clocksAgree,
    metadataQuorum,
    metadataPath,
    oneMetadataLeader,
    metadataMemberInitialised,
    adminReady,
    partitionLed,
    partitionMakesProgress,
    ingressAvailable,
    callsAnswered,
    outagesExplained,
    replicasIntact,
    survivesNodeLoss,
    podsRun,
    podsSpread,
    logWritable,
    logServersReached,
    logSealable,
    logStorageIntact,
    metadataReadsAreQuick,
    storageNotStalled,
    snapshotsTaken,
    snapshotsRecent,
    trimmedLogsHaveSnapshots,
    archivedRecordsTrimmed,
    metadataLogTrimmed,
    metadataStoreSmall,
    oldSegmentsRemoved,
    nodesHaveWork,
    leadersSpread,
    metadataValuesFit,
    metadataWritesAccepted,
    partitionsNotBlocked,
    failureDetectorSeesPeers,
    memoryPoolsHaveRoom,
    databaseMemoryFits,
    nodesStayUp,
    noRestartLoop,
    membersSound,
    weakNodesSpared,
    leadersStay,
    limitsAreDistant,
  ],
  { name: '@restate-preflight/plugin-health', version: '0.3.0' },
)
