import { PreflightError } from '@restate-preflight/core'

export interface OpenOptions {
  /** Neither creates nor migrates the history, and needs no permission to write. Rejects with RP1224 if there is none. */
  readonly readOnly?: boolean
  /** Closes all connections to a server, so that one that stays silent keeps no process alive. */
  readonly signal?: AbortSignal | undefined
}

interface Schema {
  /** 0 for an empty database. */
  readonly version: number
  /** The version that this program writes. */
  readonly newest: number
  /** The tables of a database that belongs to another program; otherwise null. */
  readonly foreignTables: readonly string[] | null
}

/**
 * The version of a database that this program can use.
 * @throws PreflightError RP1241 if it belongs to another program, RP1223 if it is newer than this program.
 */
export const checkedVersion = (history: string, { version, newest, foreignTables }: Schema): number => {
  const options = { target: history }
  if (foreignTables !== null) {
    const example = foreignTables[0] === undefined ? '' : `, with the table "${foreignTables[0]}"`
    throw new PreflightError(
      'RP1241',
      `${history} is a database of another program${example}. It was not changed.`,
      options,
    )
  }
  if (version > newest)
    throw new PreflightError('RP1223', `${history} has schema version ${version}`, options)
  return version
}

/** The error for a history that has to exist. */
export const noHistoryAt = (history: string): PreflightError =>
  new PreflightError('RP1224', `There is no history at ${history}.`, { target: history })
