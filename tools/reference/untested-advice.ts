/** Why no end-to-end test solves certain findings, as `check message`. */
export const untestedAdvice: readonly { readonly reason: string; readonly findings: readonly string[] }[] = [
  {
    reason:
      'The fault is provoked and found on real servers, and its advice has no command that changes anything',
    findings: [
      'health/leaders-stay repeated-elections',
      'health/members-sound all-disks-slow',
      'health/members-sound slow-disk',
      'health/members-sound slow-network',
      'health/members-sound stalling-disk',
      'health/members-sound stuck',
      'health/roles-ready role-missing',
      'health/weak-nodes-spared slow',
    ],
  },
  {
    reason: 'The advice is followed on real servers in `store-faults.e2e.test.ts`, which records no snapshot',
    findings: [
      'consistency/members-match-nodes-config role-missing',
      'provisioning/provisioning-complete no-partitions',
    ],
  },
  {
    reason:
      'The advice is followed on real servers in `registry-content.e2e.test.ts`, which records no snapshot',
    findings: ['consistency/same-version-same-body bodies-differ', 'services/one-latest-deployment tied'],
  },
  {
    reason: 'The finding is only tested with made-up counters, and its advice is where to look',
    findings: [
      'health/members-sound all-requests-slow',
      'health/members-sound disk-not-measured',
      'health/weak-nodes-spared stuck',
    ],
  },
  {
    reason: 'No action is needed, or the advice is only what to avoid',
    findings: [
      'consistency/downgrade-possible needs-newer',
      'consistency/downgrade-possible needs-settings',
      'consistency/removed-nodes-unused is-sequencer',
      'consistency/sequencers-run sequencer-outdated',
      'consistency/sequencers-with-leaders sequencer-elsewhere',
      'health/leaders-spread many-leaders',
      'health/nodes-have-work few-logs',
    ],
  },
  {
    reason:
      'The advice is tested with the real scheduler of Kubernetes, but the machines and the nodes are simulated',
    findings: ['health/pods-spread shared-node', 'health/pods-spread shared-zone'],
  },
  {
    reason:
      'The finding is tested with the real API server of Kubernetes, but the pods and the operator are imitated',
    findings: [
      'health/pods-run all-fail',
      'services/operator-ready cluster-not-ready',
      'services/operator-ready deployment-not-ready',
    ],
  },
  {
    reason: 'The finding is for causes that no check knows, so its advice is only where to look',
    findings: [
      'consistency/replicas-run replica-stuck',
      'health/outages-explained unexplained',
      'provisioning/nodes-find-their-cluster not-joining',
    ],
  },
  {
    reason: 'The finding is tested on a real cluster, but its cure depends on the cause, or is a new cluster',
    findings: ['health/no-restart-loop loop', 'provisioning/log-provider-replicated data-split'],
  },
  {
    reason: 'The advice is followed on a real server, which then has another address',
    findings: ['provisioning/nodes-find-their-cluster own-address'],
  },
  {
    reason: 'The advice is followed on real servers in `proof metadata`, which records no times',
    findings: ['provisioning/log-provider-replicated in-memory'],
  },
  {
    reason: 'The tests have no Restate 1.5',
    findings: ['consistency/versions-agree too-old'],
  },
  {
    reason: 'The cure is a change in the code of the service, so the advice is only where to look',
    findings: [
      'services/calls-succeed few-end',
      'services/calls-succeed few-errors',
      'services/calls-succeed few-succeed',
      'services/calls-succeed left-hanging',
      'services/calls-succeed many-end-in-error',
      'services/calls-succeed many-stuck',
      'services/calls-succeed new-delay',
      'services/calls-succeed new-error',
      'services/calls-succeed no-answer',
      'services/calls-succeed returned-error',
      'services/calls-succeed slow',
    ],
  },
  {
    reason: 'The advice is followed on a real server, in a test that records no times',
    findings: [
      'services/calls-succeed hanging',
      'services/calls-succeed loop-stopped',
      'services/calls-succeed more-waits',
    ],
  },
  {
    reason: 'The advice is followed on a real server in `waiting-calls.e2e.test.ts`, which records no times',
    findings: ['services/deployments-answer no-answer'],
  },
  {
    reason:
      'The advice is to register the services again, which `missed-warnings.e2e.test.ts` does after a loss of all data',
    findings: ['services/services-kept gone', 'services/services-kept removed'],
  },
  {
    reason: 'The advice is to check the replication of the buckets, which is outside of Restate',
    findings: ['consistency/settings-agree bucket-per-region'],
  },
  {
    reason: 'The advice only leads to the logs of the nodes',
    findings: ['services/subscriptions-deliver idle'],
  },
  {
    reason: 'The advice is followed on a real server in `dropped-events.e2e.test.ts`, which records no times',
    findings: ['services/subscriptions-deliver events-dropped'],
  },
  {
    reason: 'The advice is followed on real servers in `call-advice.e2e.test.ts`, which records no times',
    findings: [
      'services/calls-start some-wait',
      'services/calls-succeed next-attempt',
      'services/deployments-answer broken',
      'services/deployments-answer denied',
      'services/deployments-answer unavailable',
    ],
  },
  {
    reason: 'The advice is followed on a real server in `hidden-outages.e2e.test.ts`, which records no times',
    findings: ['services/calls-start created-in-future'],
  },
  {
    reason: 'The advice is to change a load balancer or a deployment, which is outside of Restate',
    findings: ['services/one-registry differs'],
  },
  {
    reason: 'None of the tested versions renames a setting that the check compares',
    findings: ['consistency/settings-kept changed'],
  },
  {
    reason: 'The state usually ends by itself within seconds, before the advice could be followed',
    findings: [
      'consistency/features-kept features-at-risk',
      'consistency/generation-current superseded',
      'consistency/leader-in-replica-set leader-outside',
      'consistency/leader-matches-epoch claim-not-taken-up',
      'consistency/leader-matches-epoch other-leader',
      'consistency/leaders-apply-schema behind',
      'consistency/leaders-are-newest outdated-leader',
      'consistency/raft-members-agree versions-differ',
      'consistency/removed-nodes-unused is-leader',
      'consistency/replicas-run replica-outside',
      'consistency/replicas-settled moving',
      'consistency/sequencers-run sequencer-down',
      'health/admin-ready no-fresh-view',
      'health/partition-led leader-silent',
      'health/roles-ready role-not-ready',
    ],
  },
  {
    reason: 'It takes between an hour and several days until the finding is reported or gone',
    findings: [
      'health/leaders-stay metadata',
      'health/leaders-stay partitions',
      'health/limits-are-distant disk',
      'health/limits-are-distant memory',
      'health/limits-are-distant metadata',
      'health/nodes-stay-up frequent-restarts',
      'health/nodes-stay-up lost-contact',
      'health/nodes-stay-up outages',
      'health/nodes-stay-up restarts',
    ],
  },
  {
    reason:
      'The advice is to repair the network or to start a node, and has no command that changes anything',
    findings: [
      'health/calls-answered ingress-silent',
      'health/calls-answered link-broken',
      'health/calls-answered partition-silent',
      'health/calls-answered port-silent',
      'health/ingress-available ingress-down',
      'health/ingress-available no-ingress',
      'health/log-servers-reached link-broken',
      'health/log-servers-reached no-quorum',
      'health/survives-node-loss ingress',
    ],
  },
  {
    reason: 'It needs a node with a wrong clock, but all nodes of a test use the clock of the machine',
    findings: [
      'consistency/gossip-matches-polling reached-but-not-heard',
      'health/clocks-agree clock-differs',
    ],
  },
  {
    reason: 'With a slow disk, RocksDB stopped writes in tests without delaying them first',
    findings: ['health/storage-not-stalled writes-delayed'],
  },
  {
    reason:
      'The advice is followed on real servers by `npm run proof -- metadata`, with a restart afterwards',
    findings: [
      'consistency/cache-not-ahead cache-ahead',
      'consistency/generation-current register-behind',
      'consistency/leader-matches-epoch epoch-unknown-to-store',
      'consistency/metadata-not-edited edited',
      'consistency/metadata-not-edited went-back',
      'consistency/versions-never-fall version-fell',
      'consistency/versions-never-fall went-back',
    ],
  },
  {
    reason:
      'The advice is followed on real servers in `harmful-restarts.e2e.test.ts` and `external-metadata.e2e.test.ts`, which record no times',
    findings: ['consistency/features-kept features-added', 'consistency/partition-has-epoch epoch-lost'],
  },
  {
    reason: 'The advice is followed on real servers in `restore.e2e.test.ts`, which records no times',
    findings: [
      'consistency/cache-matches-store not-fetched-yet',
      'health/snapshots-taken ahead-of-log',
      'health/trimmed-logs-have-snapshots snapshot-not-known',
    ],
  },
  {
    reason: 'The advice is followed on real servers in `edited-metadata.e2e.test.ts`, which records no times',
    findings: [
      'consistency/chain-ordered lsn-out-of-order',
      'consistency/loglet-ids-derive-from-log id-shared',
      'consistency/logs-open sealed-inside',
      'consistency/partition-has-log log-changed',
      'consistency/partition-has-log log-shared',
    ],
  },
  {
    reason: 'Metadata or data is lost or damaged, so a person has to decide what to restore',
    findings: [
      'consistency/chain-covers-records records-cut-off',
      'consistency/chain-covers-records segment-missing',
      'consistency/chain-ordered index-out-of-order',
      'consistency/envelope-version-matches-body versions-differ',
      'consistency/lifecycle-goes-forward generation-fell',
      'consistency/lifecycle-goes-forward node-went-back',
      'consistency/lifecycle-goes-forward other-cluster',
      'consistency/loglet-ids-derive-from-log id-deviates',
      'consistency/logs-open sealed-for-good',
      'consistency/members-match-nodes-config not-in-nodes-config',
      'consistency/members-match-nodes-config not-in-raft',
      'consistency/metadata-not-edited unknown-change',
      'consistency/partition-count-matches id-repeated',
      'consistency/partition-has-epoch replica-set-invalid',
      'consistency/raft-members-agree members-differ',
      'consistency/raft-members-keep-up indexes-impossible',
      'consistency/removed-nodes-unused in-metadata-store',
      'consistency/versions-never-fall key-gone',
      'health/metadata-path identity-differs',
      'health/one-metadata-leader two-leaders',
      'health/partition-led two-leaders',
      'health/partition-makes-progress stuck',
      'consistency/partition-has-log log-lost',
      'health/replicas-intact replica-broken',
      'provisioning/one-cluster split',
      'provisioning/provisioning-complete keys-lost',
    ],
  },
]
