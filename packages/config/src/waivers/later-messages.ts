/**
 * The messages that report a part of what an earlier message of the same check reported. A waiver names a message, so it would otherwise
 * stop covering its problem after an upgrade.
 */
const splits: Readonly<Record<string, readonly string[]>> = {
  'consistency/members-match-nodes-config:not-in-nodes-config': ['role-missing'],
  'consistency/metadata-not-edited:edited': ['went-back'],
  'consistency/versions-never-fall:key-gone': ['went-back'],
  'consistency/versions-never-fall:version-fell': ['went-back'],
  'health/metadata-path:no-read-anywhere': ['identity-differs'],
  'health/members-sound:slow-disk': ['stalling-disk'],
  'health/nodes-stay-up:restarts': ['frequent-restarts'],
  // A waiver from the first hour also covers the rest of the day.
  'health/nodes-stay-up:frequent-restarts': ['restarts'],
  'consistency/partition-has-log:log-missing': ['log-changed', 'log-lost'],
  'consistency/partition-has-epoch:epoch-missing': ['epoch-lost'],
  'health/calls-answered:ingress-silent': ['port-silent'],
  'provisioning/log-provider-replicated:not-replicated': ['in-memory'],
  'services/calls-succeed:new-error': ['returned-error', 'loop-stopped'],
  'services/calls-succeed:returned-error': ['loop-stopped'],
  'services/calls-succeed:many-end-in-error': ['few-errors'],
  'services/calls-succeed:few-end': ['no-answer'],
  'services/calls-succeed:new-delay': ['hanging', 'more-waits'],
  'services/calls-succeed:left-hanging': ['hanging'],
}

/** The messages that were split from this one; undefined if there are none. */
export const laterMessagesOf = (check: string, message: string): readonly string[] | undefined =>
  splits[`${check}:${message}`]
