import type { ActionText } from '../steps/action.ts'

/**
 * How the node that was asked has failed.
 *
 * - `no-route`: its name is unknown here, or its host cannot be reached.
 * - `connect-timeout`: its host did not respond to the connection.
 * - `connection-failed`: the connection was refused or broke, or another program answered.
 * - `hung`: it accepted the connection, but did not answer.
 * - `error-reply`: it answered with an error of Restate, for example because it is not ready yet.
 */
export type ErrorKind = 'no-route' | 'connect-timeout' | 'connection-failed' | 'hung' | 'error-reply'

/** The meaning of a code. Codes are never renamed or reused. */
export interface ErrorDefinition {
  /** Its name in `errorCodes`. Users only see the code and the title. */
  readonly name: string
  readonly title: string
  /**
   * Without a kind, the error says nothing about the node: it was not asked, the run ended early, or this machine lacks DNS, certificates
   * or permissions.
   */
  readonly kind?: ErrorKind
  /** What is true when this error is reported. */
  readonly meaning: string
  /** How to fix it, in steps. */
  readonly fix: readonly ActionText[]
}
