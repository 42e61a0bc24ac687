import { isAlive, nodeWithId, reaches, readable } from '../model/questions.ts'
import type { ClusterModel, NodeModel } from '../model/state.ts'
import type { HttpAnswer } from '../server/node-server.ts'

export const hasIngress = ({ roles }: NodeModel): boolean => roles.includes('http-ingress')

/** The ingress of a node. It has no services, and waits without end for a leader that it cannot reach. */
export const ingressAnswer = (model: ClusterModel, node: NodeModel, path: string): HttpAnswer => {
  if (path === '/restate/health') return { status: 200, body: '{"services":[]}' }
  const [, encodedKey] = /^\/restate\/invocation\/inv_1(\w{11})\w{22}\/output$/.exec(path) ?? []
  if (encodedKey === undefined) return { status: 404, body: '{"message":"not found"}' }
  const key = partitionKeyOf(encodedKey)
  const partition = node.cache.table?.partitions.find(({ start, end }) => start <= key && key <= end)
  const isReached = partition !== undefined && reachesLeader(model, node, partition.id)
  return isReached ? { status: 404, body: '{"message":"invocation not found"}' } : 'silence'
}

/** Whether a node can query all partitions. */
export const reachesAllLeaders = (model: ClusterModel, node: NodeModel): boolean =>
  node.cache.table?.partitions.every(({ id }) => reachesLeader(model, node, id)) ?? false

const reachesLeader = (model: ClusterModel, node: NodeModel, partition: number): boolean => {
  const leaderId = readable(model.store?.epochs[partition])?.leader
  const leader = leaderId == null ? undefined : nodeWithId(model, leaderId.id)
  return (
    leader?.generation === leaderId?.generation &&
    leader !== undefined &&
    isAlive(leader) &&
    reaches(node, leader)
  )
}

const digits = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'

/** An ID contains the key in base 62, with its bytes reversed. */
const partitionKeyOf = (encoded: string): bigint => {
  const bytes = Buffer.alloc(8)
  const value = encoded.split('').reduce((sum, digit) => sum * 62n + BigInt(digits.indexOf(digit)), 0n)
  bytes.writeBigUInt64BE(BigInt.asUintN(64, value))
  return bytes.readBigUInt64LE()
}
