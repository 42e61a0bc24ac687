import { program } from './program.ts'

export { type EtcdServer, startEtcd } from '@restate-preflight/local-cluster/harness'

export const etcd = program('etcd', 'etcd')
