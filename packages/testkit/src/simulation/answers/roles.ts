import type { NodeModel, SimulatedRole } from '../model/state.ts'
import { codes, refusal } from './answer.ts'

/** The services that need a role. */
const roles: ReadonlyMap<string, SimulatedRole> = new Map([
  ['restate.metadata_server_svc.MetadataServerSvc', 'metadata-server'],
  ['restate.cluster_ctrl.ClusterCtrlSvc', 'admin'],
])

/** Restate answers with HTTP 404, which a gRPC server cannot send. This is the status that grpc-js reports for it. */
export const missingService = refusal(codes.unimplemented, 'Received HTTP status code 404')

export const isServedBy = (service: string, node: NodeModel): boolean => {
  const role = roles.get(service)
  return role === undefined || node.roles.includes(role)
}
