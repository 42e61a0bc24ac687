/** What people come for, each with a command line. The bare command shows these. */
export const firstTasks = [
  ['Deploy only to a cluster that works:', 'gate pre-deploy -- ./deploy.sh'],
  ['Audit a cluster, for example every night:', 'check audit --record'],
  ["Write your team's own checks:", 'plugin new acme'],
  ['See whether a cluster and its services work:', 'check'],
  ['Ask before a release or a restart:', 'can-i --help'],
] as const

/** The examples at the top of `--help`: a check, a gate in a pipeline, and an audit. */
export const firstExamples = [
  'check --address n1:5122',
  'gate pre-deploy -- ./deploy.sh',
  'check audit -o html=audit.html',
] as const

/** The commands and topics by task. A command can serve several tasks. */
export const commandGroups: Readonly<Record<string, readonly string[]>> = {
  'CHECK A CLUSTER': ['check', 'gate', 'status', 'calls', 'wait'],
  'DEPLOY A SERVICE': ['can-i', 'replay', 'verify'],
  'RESTART OR UPGRADE NODES': ['can-i', 'plan', 'guard'],
  'WATCH OVER TIME': ['serve', 'history', 'trend', 'forecast'],
  'INVESTIGATE A PROBLEM': ['explain', 'capture', 'diff', 'metadata'],
  'SET UP': ['config', 'checks', 'waiver', 'plugin', 'autocomplete', 'help', 'version'],
}
