import { connectionFlags } from '../flags/flags.ts'

/** Flags that select a cluster in the history, as they did when it was recorded. */
export const recordedClusterFlags = {
  address: connectionFlags.address,
  namespace: connectionFlags.namespace,
  'kube-context': connectionFlags['kube-context'],
  'admin-url': connectionFlags['admin-url'],
}
