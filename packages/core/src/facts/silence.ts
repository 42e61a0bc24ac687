import type { Fact } from './fact.ts'
import type { Ident } from '../model/index.ts'
import { errorCatalogue, errorGroups, isErrorCode } from '../error/catalogue.ts'
import type { ErrorDefinition, ErrorKind } from '../error/error-definition.ts'
import type { ErrorRecord } from '../model/error-record.ts'

type Coded = Pick<ErrorRecord, 'code'>

/** Whether a node is down: it was asked for its identity, and failed to give it. */
export const isDown = (ident: Fact<Ident> | undefined): boolean =>
  ident?.status === 'unavailable' && isSilence(ident.error)

/** Whether the error shows that the node does not answer, and not only that this run could not read from it. */
export const isSilence = (error: Coded): boolean => errorKind(error) !== undefined

/** Whether Kubernetes failed on the way to a node, for example a port-forward. That says nothing about the node. */
export const isGatewayFailure = (error: Coded): boolean =>
  error.code.startsWith(errorGroups.kubernetes) && !isSilence(error)

/**
 * Whether the host does not respond at all, or its name is unknown here. The node may run and be cut off from this machine. A host that refuses
 * a connection responds.
 */
export const isHostSilent = (error: Coded): boolean => {
  const kind = errorKind(error)
  return kind === 'no-route' || kind === 'connect-timeout'
}

/** The kind in the catalogue; undefined if the error says nothing about the node. */
export const errorKind = ({ code }: Coded): ErrorKind | undefined => {
  const definition: ErrorDefinition | undefined = isErrorCode(code) ? errorCatalogue[code] : undefined
  return definition?.kind
}
