import { definePlugin } from '@restate-preflight/core'
import { addressesAnswer } from './checks/addresses-answer/addresses-answer.ts'
import { autoProvisionLimited } from './checks/auto-provision-limited/auto-provision-limited.ts'
import { clusterProvisioned } from './checks/cluster-provisioned/cluster-provisioned.ts'
import { listedNodesJoined } from './checks/listed-nodes-joined/listed-nodes-joined.ts'
import { logProviderReplicated } from './checks/log-provider-replicated/log-provider-replicated.ts'
import { nodesFindTheirCluster } from './checks/nodes-find-their-cluster/nodes-find-their-cluster.ts'
import { oneCluster } from './checks/one-cluster/one-cluster.ts'
import { provisioningComplete } from './checks/provisioning-complete/provisioning-complete.ts'
import { replicationApplied } from './checks/replication-applied/replication-applied.ts'

/** Whether the cluster was provisioned once and completely, and every node belongs to it. */
export default definePlugin(
  'provisioning',
  [
    addressesAnswer,
    autoProvisionLimited,
    clusterProvisioned,
    listedNodesJoined,
    logProviderReplicated,
    nodesFindTheirCluster,
    oneCluster,
    provisioningComplete,
    replicationApplied,
  ],
  { name: '@restate-preflight/plugin-provisioning', version: '0.3.0' },
)
