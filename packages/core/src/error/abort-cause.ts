/** Why a run was interrupted. */
export type AbortCause = 'deadline' | 'SIGINT' | 'SIGTERM'
